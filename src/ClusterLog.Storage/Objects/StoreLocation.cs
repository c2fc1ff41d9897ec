using System.Text.RegularExpressions;

namespace ClusterLog.Storage.Objects;

/// <summary>
/// Parses the location of an object store: a directory, an <see cref="AzureLocation"/>, or <c>s3://bucket/prefix</c>
/// with optional parameters for server-side encryption. They start with <c>?sse</c>; any other question mark is part
/// of the prefix.
/// </summary>
internal static partial class StoreLocation
{
    public const string Expected = "a directory, azure://account/container/prefix or s3://bucket/prefix, "
        + "optionally with ?sse=AES256 or ?sse=aws:kms[&sse-kms-key-id=KEY]";

    /// <summary>A mistyped or unknown URL scheme is not accepted as a directory name.</summary>
    public static bool IsValid(string location)
    {
        if (string.IsNullOrWhiteSpace(location) || location.Any(char.IsControl))
        {
            return false;
        }

        return ParseS3(location) is not null
            || AzureLocation.Parse(location) is not null
            || !(Scheme().IsMatch(location) || LooksLikeAzure(location));
    }

    /// <summary>Whether it was probably meant for Azure, as a connection string or the URL of a blob is.</summary>
    public static bool LooksLikeAzure(string location) => AzureWords().IsMatch(location);

    /// <summary>The prefix is empty or ends with '/'. Null if the location is not a valid S3 URL.</summary>
    public static (string Bucket, string Prefix)? ParseS3(string location) =>
        S3Url().Match(Parameters().Replace(location, "")) is { Success: true } match
        && !match.Value.Contains("?sse", StringComparison.OrdinalIgnoreCase)
            ? (match.Groups[1].Value, string.Concat(match.Groups[2].Captures.Select(static part => part.Value + "/")))
            : null;

    /// <summary>The encryption that a valid S3 URL asks the store for; null if it leaves that to the bucket.</summary>
    public static (string Algorithm, string? KmsKeyId)? ParseEncryption(string location) =>
        Parameters().Match(location) is { Success: true, Groups: var groups }
            ? (groups["sse"].Value, groups["key"].Success ? groups["key"].Value : null)
            : null;

    public static bool IsEndpoint(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri is { Scheme: "http" or "https", UserInfo: "" };

    [GeneratedRegex(@"^[sS]3://([A-Za-z0-9._-]+)(?:/+(?!\.\.?(?:/|$))([^/]+))*/*$")]
    private static partial Regex S3Url();

    [GeneratedRegex(
        @"\?sse=(?:(?<sse>AES256)|(?<sse>aws:kms(?::dsse)?)(?:&sse-kms-key-id=(?<key>[A-Za-z0-9:/_-]+))?)$")]
    private static partial Regex Parameters();

    [GeneratedRegex(
        @"^azure:|^(https?://)?\w+\.blob\.core\.|[?&]sig=|(Account(Key|Name)|BlobEndpoint|UseDevelopmentStorage)=",
        RegexOptions.IgnoreCase)]
    private static partial Regex AzureWords();

    [GeneratedRegex(@"^\s*[A-Za-z][A-Za-z0-9]+:")]
    private static partial Regex Scheme();
}
