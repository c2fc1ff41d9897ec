namespace ClusterLog.Storage.Foundation;

/// <summary>Encryption at rest. Set per broker; read at startup.</summary>
internal sealed record EncryptionOptions
{
    /// <summary>The file with the master key. Default: empty, which disables encryption.</summary>
    public string KeyFile { get; set; } = "";

    /// <summary>The file with the master key that <see cref="KeyFile"/> replaces. Needed for one start. Default: empty.</summary>
    public string PreviousKeyFile { get; set; } = "";
}
