namespace ClusterLog.Aws;

/// <summary>What the gateway puts in ARNs and queue URLs. A singleton service.</summary>
/// <param name="PublicUrl">Without a trailing slash. Null: the scheme and host of the request.</param>
internal sealed record AwsOptions(string Region, string AccountId, string? PublicUrl);
