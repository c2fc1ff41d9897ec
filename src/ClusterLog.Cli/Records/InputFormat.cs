namespace ClusterLog.Cli.Records;

/// <summary>How `produce` reads its input.</summary>
internal enum InputFormat
{
    /// <summary>Lines end at LF and keep their bytes, with warnings about likely mistakes. Marked UTF-16 is converted.</summary>
    Lines,

    /// <summary>Unicode text. Lines end at LF, CRLF or CR, and byte order marks are removed.</summary>
    Text,

    /// <summary>The objects that `consume -o json` prints.</summary>
    Json,

    /// <summary>Lines end at LF. Nothing is converted or removed.</summary>
    Raw,
}
