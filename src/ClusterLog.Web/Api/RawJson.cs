namespace ClusterLog.Web.Api;

/// <summary>One valid JSON value in UTF-8, which a response holds as it is.</summary>
internal sealed record RawJson(ReadOnlyMemory<byte> Utf8);
