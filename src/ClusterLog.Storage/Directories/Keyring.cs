using System.Buffers.Text;
using System.Globalization;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>A directory's data keys, wrapped by a master key. Stored twice, because nothing can be read without them.</summary>
/// <param name="Wrapped">The data keys, oldest first, encrypted together, in Base64.</param>
internal sealed record Keyring(uint MasterKeyId, string Wrapped)
{
    private const string Title = "clusterlog keyring, format 1";
    private const int BytesMax = 16 << 20;

    /// <summary>In the order in which they are written and read.</summary>
    public static IReadOnlyList<string> Copies { get; } = [StorageLayout.KeyringFile, StorageLayout.KeyringFile + ".copy"];

    private static ReadOnlySpan<byte> Context => "keyring"u8;

    public static Keyring Wrap(EncryptionKey master, IEnumerable<EncryptionKey> keys) => new(
        master.Id,
        Convert.ToBase64String(new DataCipher([master]).Encrypt([.. keys.SelectMany(static key => key.Secret.ToArray())], Context)));

    /// <summary>Null if the file is missing or corrupt.</summary>
    public static Keyring? TryLoad(IStorageDisk disk, string path)
    {
        var text = disk.Exists(path) ? TextFile.Read(disk, path, BytesMax) : "";
        return text.Split('\n') is [Title, var master, var wrapped, _, ""]
            && uint.TryParse(master.Split('=')[^1], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            && Base64.IsValid(wrapped)
            && new Keyring(id, wrapped) is var keyring
            && keyring.Encode() == text
                ? keyring
                : null;
    }

    /// <summary>Null if another master key wrapped them.</summary>
    public DataCipher? TryUnwrap(EncryptionKey master)
    {
        var bytes = Convert.FromBase64String(Wrapped);
        return master.Id == MasterKeyId && new DataCipher([master]).TryDecrypt(bytes, Context)
            ? new DataCipher([.. bytes[..^DataCipher.OverheadBytes].Chunk(EncryptionKey.SizeBytes).Select(static key => new EncryptionKey(key))])
            : null;
    }

    /// <summary>Replaces each copy that differs, and returns once both are durable.</summary>
    public void Save(IStorageDisk disk)
    {
        // An earlier process may have died between a rename and this sync.
        disk.SyncDirectory("");
        foreach (var path in Copies.Where(path => TryLoad(disk, path) != this))
        {
            TextFile.Replace(disk, path, Encode());
        }
    }

    private string Encode() => TextFile.WithChecksum($"{Title}\nmaster={MasterKeyId:x8}\n{Wrapped}\n");
}
