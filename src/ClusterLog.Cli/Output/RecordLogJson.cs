namespace ClusterLog.Cli.Output;

/// <summary>The output of `record describe`.</summary>
internal sealed record RecordLogJson(long Length, long FirstOffset, long EndOffset, string LastId, string LastHiddenId);

/// <summary>The output of `record hide`.</summary>
internal sealed record RecordsHiddenJson(int Hidden);
