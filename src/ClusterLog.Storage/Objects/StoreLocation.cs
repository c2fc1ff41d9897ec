using System.Text.RegularExpressions;

namespace ClusterLog.Storage.Objects;

/// <summary>Parses the location of an object store: a directory, or <c>s3://bucket/prefix</c>.</summary>
internal static partial class StoreLocation
{
    /// <summary>A mistyped or unknown URL scheme is not accepted as a directory name.</summary>
    public static bool IsValid(string location) =>
        !string.IsNullOrWhiteSpace(location) && !location.Any(char.IsControl) && (ParseS3(location) is not null || !Scheme().IsMatch(location));

    /// <summary>The prefix is empty or ends with '/'. Null if the location is not a valid S3 URL.</summary>
    public static (string Bucket, string Prefix)? ParseS3(string location) => S3Url().Match(location) is { Success: true } match
        ? (match.Groups[1].Value, string.Concat(match.Groups[2].Captures.Select(static part => part.Value + "/")))
        : null;

    public static bool IsEndpoint(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri is { Scheme: "http" or "https", UserInfo: "" };

    [GeneratedRegex(@"^[sS]3://([A-Za-z0-9._-]+)(?:/+(?!\.\.?(?:/|$))([^/]+))*/*$")]
    private static partial Regex S3Url();

    [GeneratedRegex(@"^\s*[A-Za-z][A-Za-z0-9]+:")]
    private static partial Regex Scheme();
}
