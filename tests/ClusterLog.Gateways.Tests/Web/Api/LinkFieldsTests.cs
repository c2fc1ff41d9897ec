using System.Text.Json;
using ClusterLog.Protocol.Links;
using ClusterLog.Web.Api;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class LinkFieldsTests
{
    [Fact]
    public void ApplyTo_EveryTextSettingOfALink_CanBeSet()
    {
        var link = new LinkDefinition("east", LinkProtocol.Kafka, ["source:9092"], ["*"]);
        var settings = typeof(LinkDefinition).GetProperties()
            .Where(one => one.PropertyType == typeof(string) && one.Name != nameof(LinkDefinition.Name))
            .ToList();
        var body = JsonSerializer.Serialize(settings.ToDictionary(one => one.Name, one => one.Name));

        var changed = JsonSerializer.Deserialize<LinkFields>(body)!.ApplyTo(link);

        Assert.Contains(settings, one => one.Name == nameof(LinkDefinition.TokenUrl));
        Assert.All(settings, one => Assert.Equal(one.Name, one.GetValue(changed)));
    }
}
