using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Tests.Support;

/// <summary>Master key files that last as long as the test process.</summary>
internal static class TestKeys
{
    private static readonly TemporaryFolder Folder = CreateFolder();

    public static string First { get; } = Write("first.key");

    public static string Second { get; } = Write("second.key");

    public static EncryptionOptions Options(bool isEncrypted) => new() { KeyFile = isEncrypted ? First : "" };

    private static TemporaryFolder CreateFolder()
    {
        var folder = new TemporaryFolder();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Dispose();
        return folder;
    }

    private static string Write(string name)
    {
        var path = Path.Combine(Folder.Path, name);
        File.WriteAllBytes(path, MasterKeyFile.Encode(EncryptionKey.Generate()));
        return path;
    }
}
