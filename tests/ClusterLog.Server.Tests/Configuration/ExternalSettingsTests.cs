using System.Collections;
using ClusterLog.Broker.Foundation;
using ClusterLog.Replication.Foundation;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Tests.Configuration;

public sealed class ExternalSettingsTests
{
    [Theory]
    [InlineData("log-{id}.example:9400", 12, "log-12.example:9400")]
    [InlineData("[::1]:{id+30400}", 12, "[::1]:30412")]
    [InlineData(" 1=a:1, 2=b:2, ", 2, "b:2")]
    [InlineData("log-{id}:1,2=b:2", 2, "b:2")]
    [InlineData("1=a:1", 2, null)]
    [InlineData("a:{id+65534}", 2, null)]
    public void Find_ListOrPattern_GivesTheBrokersAddress(string text, int broker, string? expected) =>
        Assert.Equal(expected, AddressMap.Parse(text)!.Find(broker)?.ToString());

    [Fact]
    public void Parse_RandomEdits_RejectsOrGivesValidAddresses()
    {
        const string Valid = "1=a:1,2=[::1]:2,b-{id}:{id+30400}";
        Assert.All(Enumerable.Range(0, 2000), seed =>
        {
            var (random, text) = (new Random(seed), Valid.ToCharArray());
            random.GetItems(Valid.AsSpan(), text.AsSpan(random.Next(text.Length - 2), random.Next(4)));

            var address = AddressMap.Parse(new(text))?.Find(random.Next(1, 5));

            Assert.True(address is null || (address.Port > 0 && ListenAddress.Parse($"{address}") == address));
        });
    }

    [Theory]
    [InlineData("")]
    [InlineData("a:1")]
    [InlineData("1=a:1")]
    [InlineData("1=a:1,2=a:1")]
    [InlineData("1=a:1,1=b:1,2=c:1")]
    [InlineData("a{id}:1,b{id}:1")]
    [InlineData("0.0.0.0:{id}")]
    [InlineData("a{id}:0")]
    [InlineData("a{broker}:1")]
    public void Load_BadOrIncompleteAddresses_NamesTheSetting(string advertised) =>
        Assert.Contains("External__Client__Advertised", $"{Assert.Single(Load("Client", "127.0.0.1:9500", advertised).Errors)}", StringComparison.Ordinal);

    [Theory]
    [InlineData("Client", "127.0.0.1:9400", "no other listener")]
    [InlineData("Kafka", "127.0.0.1:9503", "unless Kafka.Listen")]
    public void Load_UnusableListener_SaysWhy(string protocol, string listen, string reason) =>
        Assert.Contains(reason, $"{Assert.Single(Load(protocol, listen, "a{id}:1").Errors)}", StringComparison.Ordinal);

    [Theory]
    [InlineData("Kafka")]
    [InlineData("Amqp")]
    [InlineData("Aws")]
    [InlineData("SchemaRegistry")]
    [InlineData("Redis")]
    [InlineData("PubSub")]
    public void Load_AddressOfAnotherProtocol_NamesBothSettings(string other)
    {
        var errors = string.Join('\n', Load("Client", "127.0.0.1:9500", "a{id}:1", sharedWith: other).Errors);

        Assert.Contains("External__Client__Listen", errors, StringComparison.Ordinal);
        Assert.Contains($"{other}__Listen", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Load_ListenerWithoutSecurity_IsReportedAsOpen()
    {
        var loaded = Load("Client", "0.0.0.0:9500", "a{id}:1");

        Assert.Empty(loaded.Errors);
        Assert.Equal(9500, Assert.Single(OpenListeners.Find(loaded.Options.Broker)).Address.Port);
    }

    private static LoadedConfiguration Load(string protocol, string listen, string advertised, string? sharedWith = null)
    {
        var variables = new Hashtable
        {
            ["CLUSTERLOG__BrokerId"] = "1",
            ["CLUSTERLOG__Cluster"] = "1=127.0.0.1:9401,2=127.0.0.1:9411",
            [$"CLUSTERLOG__External__{protocol}__Listen"] = listen,
            [$"CLUSTERLOG__External__{protocol}__Advertised"] = advertised,
        };
        if (sharedWith is not null)
        {
            variables[$"CLUSTERLOG__{sharedWith}__Listen"] = listen;
        }

        return ConfigurationLoader.Load(EnvironmentSource.Read(variables));
    }
}
