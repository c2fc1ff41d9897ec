namespace ClusterLog.Aws;

/// <summary>What the gateway puts in ARNs and queue URLs. A singleton service.</summary>
/// <param name="PublicUrl">Without a trailing slash. Null: the scheme and host of the request.</param>
internal sealed record AwsOptions(string Region, string AccountId, string? PublicUrl)
{
    /// <summary>The start of the SigningCertURL in envelopes, without a trailing slash. Null: AWS's host.</summary>
    public string? SigningCertUrl { get; init; }

    /// <summary>The names that the Host header of a GET request without a login may have.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];
}
