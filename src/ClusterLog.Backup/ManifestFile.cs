using System.Security.Cryptography;
using System.Text.Json;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Backup;

/// <summary>
/// A stored manifest: the summary as JSON, a newline, the manifest as JSON (encrypted if there is a key), and the SHA-256 of all that.
/// Problems throw an <see cref="InvalidDataException"/> that names the file.
/// </summary>
internal sealed class ManifestFile(string name, byte[] bytes)
{
    public const int Format = 1;

    private Span<byte> Content => bytes.AsSpan(..^SHA256.HashSizeInBytes);

    public static string? KeyIdOf(DataCipher? cipher) => cipher is null ? null : $"{cipher.KeyId:x8}";

    public static byte[] Encode(BackupSummary summary, BackupManifest manifest, DataCipher? cipher)
    {
        var line = JsonSerializer.SerializeToUtf8Bytes(summary, ManifestJson.Default.BackupSummary);
        var body = JsonSerializer.SerializeToUtf8Bytes(manifest, ManifestJson.Default.BackupManifest);
        byte[] content = [.. line, (byte)'\n', .. cipher?.Encrypt(body, line) ?? body];
        return [.. content, .. SHA256.HashData(content)];
    }

    public BackupSummary ReadSummary()
    {
        if (bytes.Length <= SHA256.HashSizeInBytes || !bytes.AsSpan().EndsWith(SHA256.HashData(Content)) || !Content.Contains((byte)'\n'))
        {
            throw new InvalidDataException($"{name} is corrupt: checksum mismatch.");
        }

        var summary = Parse(() => JsonSerializer.Deserialize(Content[..Content.IndexOf((byte)'\n')], ManifestJson.Default.BackupSummary));
        return summary.Format == Format ? summary : throw new InvalidDataException($"{name} has format {summary.Format}; this version reads {Format}.");
    }

    public BackupManifest ReadManifest(DataCipher? cipher)
    {
        if (ReadSummary().KeyId is var needed && needed != KeyIdOf(cipher))
        {
            throw new InvalidDataException(needed is null ? $"{name} is not encrypted. Leave out --key-file if that is expected."
                : cipher is null ? $"{name} is encrypted with key {needed}. Pass it with --key-file."
                : $"{name} is encrypted with key {needed}, but --key-file holds key {KeyIdOf(cipher)}.");
        }

        var split = Content.IndexOf((byte)'\n');
        var body = Content[(split + 1)..].ToArray();
        return Parse(() => cipher?.TryDecrypt(body, Content[..split]) == false
            ? throw new InvalidDataException($"{name} is corrupt: authentication failed.")
            : JsonSerializer.Deserialize(body.AsSpan(..^(cipher is null ? 0 : DataCipher.OverheadBytes)), ManifestJson.Default.BackupManifest));
    }

    private T Parse<T>(Func<T?> parse)
    {
        try
        {
            return parse() ?? throw new JsonException("The JSON document is null.");
        }
        catch (Exception error) when (error is JsonException or DataDirectoryException)
        {
            throw new InvalidDataException($"{name} is corrupt: {error.Message}", error);
        }
    }
}
