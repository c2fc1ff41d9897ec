using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Push;

namespace ClusterLog.Broker.Hosting;

/// <summary>The valid values of the gateways' settings.</summary>
internal static class GatewayRules
{
    public static IEnumerable<OptionRule> All() =>
    [
        ListenerList.Unique("Amqp.Listen", o => o.Amqp.Listen),
        ListenerList.Unique("Amqp.Management.Listen", o => o.Amqp.Management.Listen),
        ListenerList.Unique("Aws.Listen", o => o.Aws.Listen),
        new("Aws.Region", o => $"\"{o.Aws.Region}\"", _ => "1 to 32 letters, digits and hyphens",
            o => o.Aws.Region.Length is > 0 and <= 32 && o.Aws.Region.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')),
        new("Aws.AccountId", o => $"\"{o.Aws.AccountId}\"", _ => "12 digits", o => o.Aws.AccountId.Length == 12 && o.Aws.AccountId.All(char.IsAsciiDigit)),
        BaseUrl("Aws.PublicUrl", o => o.Aws.PublicUrl),
        BaseUrl("Aws.SigningCertUrl", o => o.Aws.SigningCertUrl),
        ListenerList.Unique("SchemaRegistry.Listen", o => o.SchemaRegistry.Listen),
        ListenerList.Unique("Redis.Listen", o => o.Redis.Listen),
        ListenerList.Unique("PubSub.Listen", o => o.PubSub.Listen),
        new("PubSub.DefaultProject", o => $"\"{o.PubSub.DefaultProject}\"", _ => "1 to 255 characters without a slash",
            o => o.PubSub.DefaultProject.Length is > 0 and <= 255 && !o.PubSub.DefaultProject.Contains('/')),
        new("Web.TrustedProxies", o => $"\"{o.Web.TrustedProxies}\"",
            _ => "IP addresses and networks such as 10.0.0.0/24, separated by commas",
            o => TrustedProxies.Parse(o.Web.TrustedProxies) is not null),
        new("Push.AllowedDestinations", o => $"\"{o.Push.AllowedDestinations}\"", _ => DestinationList.Expected,
            o => DestinationList.Parse(o.Push.AllowedDestinations) is not null),
        new("Links.AllowedSources", o => $"\"{o.Links.AllowedSources}\"", _ => DestinationList.Expected,
            o => DestinationList.ParseSources(o.Links.AllowedSources) is not null),
    ];

    private static OptionRule BaseUrl(string name, Func<BrokerOptions, string> get) => new(
        name,
        o => $"\"{get(o)}\"",
        _ => "an http or https URL without a path",
        o => get(o).Length == 0
            || (Uri.TryCreate(get(o), UriKind.Absolute, out var url)
                && url is { Scheme: "http" or "https", PathAndQuery: "/" }));
}
