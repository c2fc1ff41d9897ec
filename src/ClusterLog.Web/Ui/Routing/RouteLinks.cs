using ClusterLog.Protocol;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Routing;

/// <summary>Addresses of the pages at the ends of routes, by their given names.</summary>
internal static class RouteLinks
{
    public static string Exchange(string name, string virtualHost) =>
        $"/exchanges/view?name={Uri.EscapeDataString(name)}"
        + (virtualHost == QueueNames.DefaultVirtualHost ? "" : $"&vhost={Uri.EscapeDataString(virtualHost)}");

    public static string SnsTopic(string name) => $"/sns/view?name={Uri.EscapeDataString(name)}";

    public static string Queue(string name, string virtualHost = QueueNames.DefaultVirtualHost) =>
        Links.Queue(QueueNames.Of(name, virtualHost));
}
