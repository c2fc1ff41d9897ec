using ClusterLog.Storage.Objects;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The object store for topics with <c>remote.storage=true</c>. Every broker of a cluster must use the same store.</summary>
internal sealed class TieredStorageOptions
{
    [Setting("Object store for tiered topics, shared by all brokers.",
        Flag = "--tiered-storage", Text = TextRewrite.Location)]
    public string Location { get; set; } = "";

    [Setting("URL of the S3 or Azure Blob service. If empty: that in the environment, or the cloud's own.")]
    public string Endpoint { get; set; } = "";

    [Setting("S3 region. If empty: AWS_REGION.", Form = "a region")]
    public string Region { get; set; } = "";

    [Setting("Memory for downloaded records. When all is in use, reads wait.", Min = "4 MiB", Max = "64 GiB")]
    public long CacheBytes { get; set; } = 20 << 20;

    [Setting("Partitions that upload at a time.", Min = "1", Max = "64")]
    public int UploadsMax { get; set; } = 2;

    [Setting("Pause between deletions of expired and orphaned objects.", Min = "1 s", Max = "24 h")]
    public TimeSpan CollectInterval { get; set; } = TimeSpan.FromMinutes(5);

    [Setting("Rate at which a broker re-encrypts objects that are in plaintext or under an old key. 0 pauses it.",
        Min = "0 B", Max = "64 GiB")]
    public long RewriteBytesPerSecond { get; set; } = 32 << 20;

    /// <summary>Opens the store. The server replaces it to add S3 and Azure. Not a setting.</summary>
    internal Func<TieredStorageOptions, IObjectStore> Open { get; set; } = static options => new DirectoryObjectStore(options.Location);

    /// <summary>The number of segments in a manifest from which small ones are merged. Not a setting.</summary>
    internal int MergeFrom { get; set; } = 1024;

    /// <summary>A URL without any credentials in it.</summary>
    public static string Shown(string url)
    {
        // An Azure URL can end with a shared access signature.
        if (url.IndexOf("sig=", StringComparison.OrdinalIgnoreCase) is >= 0 and var signature)
        {
            url = url[..signature] + "sig=***";
        }

        // A connection string has no place here, but may be pasted by mistake.
        if (url.Contains("AccountKey=", StringComparison.OrdinalIgnoreCase))
        {
            return "***";
        }

        return url.LastIndexOf('@') is >= 0 and var at ? "***" + url[at..] : url;
    }
}
