using System.Text;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Encryption;

/// <summary>Reads a master key: 32 bytes in Base64 or hexadecimal. Whitespace and a byte order mark are ignored.</summary>
internal static class MasterKeyFile
{
    private const int CharactersMax = 4096;

    /// <summary>The content of a key file.</summary>
    public static byte[] Encode(EncryptionKey key) => Encoding.ASCII.GetBytes(Convert.ToBase64String(key.Secret) + "\n");

    /// <exception cref="DataDirectoryException">The file is unreadable or holds no key. The message never quotes its content.</exception>
    public static EncryptionKey Read(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[CharactersMax];
            var count = reader.ReadBlock(text);
            return (count < text.Length ? Parse(new string(text, 0, count)) : null) ?? throw new DataDirectoryException(
                $"The master key file {path} is invalid: expected {EncryptionKey.SizeBytes} bytes in Base64 or hexadecimal, "
                + "as written by 'clusterlog-server keygen'.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // An IOException would be taken for a failed data disk.
            throw new DataDirectoryException($"The master key file {path} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>Null if the text is not a key.</summary>
    public static EncryptionKey? Parse(string text)
    {
        text = string.Concat(text.Where(static character => !char.IsWhiteSpace(character)));
        if (text.Length == 2 * EncryptionKey.SizeBytes && text.All(char.IsAsciiHexDigit))
        {
            return new EncryptionKey(Convert.FromHexString(text));
        }

        var secret = new byte[EncryptionKey.SizeBytes];
        return Convert.TryFromBase64String(text, secret, out var count) && count == secret.Length ? new EncryptionKey(secret) : null;
    }
}
