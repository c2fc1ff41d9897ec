using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Protocol.Push;

namespace ClusterLog.Broker.Hosting;

/// <summary>The valid values of the gateways' settings.</summary>
internal static class GatewayRules
{
    public static IEnumerable<OptionRule> All() =>
    [
        .. Listener("Amqp", o => o.Amqp),
        OptionRule.Time("Amqp.ConsumerTimeout", o => o.Amqp.ConsumerTimeout, TimeSpan.Zero, TimeSpan.FromDays(365)),
        OptionRule.Bytes(
            "Amqp.MessageBytesMax",
            o => o.Amqp.MessageBytesMax ?? AmqpSettings.DefaultMessageBytesMax,
            1024,
            AmqpSettings.DefaultMessageBytesMax),
        OptionRule.Number("Amqp.DefaultDeliveryLimit", o => o.Amqp.DefaultDeliveryLimit, -1, 1_000_000),
        .. Listener("Amqp.Management", o => o.Amqp.Management),
        .. Listener("Aws", o => o.Aws),
        new("Aws.Region", o => $"\"{o.Aws.Region}\"", _ => "1 to 32 letters, digits and hyphens",
            o => o.Aws.Region.Length is > 0 and <= 32 && o.Aws.Region.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-')),
        new("Aws.AccountId", o => $"\"{o.Aws.AccountId}\"", _ => "12 digits", o => o.Aws.AccountId.Length == 12 && o.Aws.AccountId.All(char.IsAsciiDigit)),
        BaseUrl("Aws.PublicUrl", o => o.Aws.PublicUrl),
        BaseUrl("Aws.SigningCertUrl", o => o.Aws.SigningCertUrl),
        .. Listener("SchemaRegistry", o => o.SchemaRegistry),
        .. Listener("Redis", o => o.Redis),
        .. Listener("PubSub", o => o.PubSub),
        new("PubSub.DefaultProject", o => $"\"{o.PubSub.DefaultProject}\"", _ => "1 to 255 characters without a slash",
            o => o.PubSub.DefaultProject.Length is > 0 and <= 255 && !o.PubSub.DefaultProject.Contains('/')),
        new("Web.TrustedProxies", o => $"\"{o.Web.TrustedProxies}\"",
            _ => "IP addresses and networks such as 10.0.0.0/24, separated by commas",
            o => TrustedProxies.Parse(o.Web.TrustedProxies) is not null),
        new("Push.AllowedDestinations", o => $"\"{o.Push.AllowedDestinations}\"", _ => DestinationList.Expected,
            o => DestinationList.Parse(o.Push.AllowedDestinations) is not null),
        new("Links.AllowedSources", o => $"\"{o.Links.AllowedSources}\"", _ => DestinationList.Expected,
            o => DestinationList.ParseSources(o.Links.AllowedSources) is not null),
        OptionRule.Time(
            "Links.OldCopyRetention", o => o.Links.OldCopyRetention, TimeSpan.Zero, TimeSpan.FromDays(3_650)),
        OptionRule.Number("Gateways.ClientsMax", o => o.Gateways.ClientsMax, 1, 4096),
        OptionRule.Time("Gateways.RequestTimeout", o => o.Gateways.RequestTimeout, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5)),
    ];

    private static OptionRule BaseUrl(string name, Func<BrokerOptions, string> get) => new(
        name,
        o => $"\"{get(o)}\"",
        _ => "an http or https URL without a path",
        o => get(o).Length == 0
            || (Uri.TryCreate(get(o), UriKind.Absolute, out var url)
                && url is { Scheme: "http" or "https", PathAndQuery: "/" }));

    private static IEnumerable<OptionRule> Listener(string section, Func<BrokerOptions, GatewayListenerOptions> get) =>
    [
        OptionRule.Number($"{section}.ConnectionsMax", o => get(o).ConnectionsMax, 1, 1_000_000),
        ListenerList.Unique($"{section}.Listen", o => get(o).Listen),
    ];
}
