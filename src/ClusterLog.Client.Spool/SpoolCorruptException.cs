namespace ClusterLog.Client.Spool;

/// <summary>A spool's file is missing or fails its checksum. Nothing was deleted.</summary>
public sealed class SpoolCorruptException : IOException
{
    internal SpoolCorruptException(string path, string reason, Exception? innerException = null)
        : base(
            $"The spool is corrupt at '{path}': {reason.TrimEnd('.')}. Nothing was deleted. Restore the files, or move the spool's "
            + "directory away to start an empty one.",
            innerException) => Path = path;

    /// <summary>The damaged file or directory.</summary>
    public string Path { get; }
}
