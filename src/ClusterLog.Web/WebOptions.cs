using System.Diagnostics.CodeAnalysis;
using ClusterLog.Gateways;
using ClusterLog.Protocol.Text;
using ClusterLog.Web.Operations;

namespace ClusterLog.Web;

/// <summary>The settings of one broker's HTTP API and console. A singleton service.</summary>
internal sealed record WebOptions : GatewayOptions
{
    public const string DownloadRoot = "/download";

    [SetsRequiredMembers]
    public WebOptions(GatewayOptions shared)
        : base(shared)
    {
    }

    /// <summary>Appended to cookie names, because browsers share cookies between all ports of a host.</summary>
    public string CookieSuffix { get; init; } = "";

    public bool HasConsole { get; init; }

    /// <summary>Only for display: the broker enforces it.</summary>
    public AclMode Authorization { get; init; }

    /// <summary>Names that the Host header may have, besides IP addresses.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    /// <summary>Maximum connections that the API and console use. Further requests get 429.</summary>
    public int ConnectionsMax { get; init; }

    /// <summary>Maximum size of a request body. Larger ones get 413.</summary>
    public int BodyBytesMax { get; init; }

    public IReadOnlyList<SettingHelp> TopicSettings { get; init; } = [];

    public IReadOnlyList<SettingHelp> QueueSettings { get; init; } = [];
}
