// Signs a file through SunPKCS11, with the key that belongs to a stored certificate.
//
// Usage: java Sign.java CONFIG ALIAS FILE
//
// Reads the PIN from CLOUDHSM_PIN, and writes FILE.sig.

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;

public class Sign {
    public static void main(String[] args) throws Exception {
        Provider provider = Security.getProvider("SunPKCS11").configure(args[0]);
        KeyStore store = KeyStore.getInstance("PKCS11", provider);
        store.load(null, System.getenv("CLOUDHSM_PIN").toCharArray());

        PrivateKey key = (PrivateKey) store.getKey(args[1], null);
        if (key == null) {
            throw new IllegalArgumentException("No key has a certificate labeled " + args[1]);
        }

        Signature signature = Signature.getInstance("SHA256withRSA", provider);
        signature.initSign(key);
        signature.update(Files.readAllBytes(Path.of(args[2])));
        Files.write(Path.of(args[2] + ".sig"), signature.sign());
    }
}
