using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>The settings under <c>Encryption</c>.</summary>
internal static class EncryptionSettings
{
    public static Setting KeyFile { get; } = Setting.Text(
        "Encryption.KeyFile", "--encryption-key-file", "Master key for encryption at rest, as written by keygen.",
        o => o.Encryption.KeyFile, (o, v) => o.Encryption.KeyFile = v).Normalized(HomePath.Expand) with { Form = "a file" };

    public static IEnumerable<Setting> All() =>
    [
        KeyFile,
        Setting.Text("Encryption.PreviousKeyFile", null, "The master key being replaced. Needed for one start after KeyFile changes.",
            o => o.Encryption.PreviousKeyFile, (o, v) => o.Encryption.PreviousKeyFile = v).Normalized(HomePath.Expand) with { Form = "a file" },
    ];
}
