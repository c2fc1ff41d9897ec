using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class AclHostTests(SingleBroker cluster) : IDisposable
{
    private const sbyte Topic = 2;
    private const sbyte Read = 3;

    private readonly RawClient _client = cluster.Connect();
    private readonly string _topic = NewName();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("0:0:0:0:0:0:0:1", "::1", "0:0:0:0:0:0:0:1")]
    [InlineData("2001:DB8::00a", "2001:db8:0::a", "2001:db8:0:0:0:0:0:a")]
    [InlineData("fe80::1%2", "fe80:0::1%2", "fe80:0:0:0:0:0:0:1%2")]
    [InlineData("::ffff:10.0.0.1", "10.0.0.1", "10.0.0.1")]
    public async Task Host_InAnySpelling_MatchesByValue_AndIsReportedAsJavaWritesIt(
        string created, string filter, string reported)
    {
        Assert.Equal(KafkaError.None, await CreateAsync(created));

        var described = await _client.AskAsync<DescribeAclsResponse>(
            new DescribeAclsRequest(Topic, _topic, AclPattern.Literal, null, filter, Read, AclPermission.Any));
        var deleted = await _client.AskAsync<DeleteAclsResponse>(new DeleteAclsRequest([Rule(filter)]));

        Assert.Equal(reported, described.Resources.Single().Acls.Single().Host);
        Assert.Equal(reported, deleted.Results[0].Deleted.Single().Host);
    }

    [Theory]
    [InlineData("[::1]:80")]
    [InlineData("fe80::1%nowhere")]
    [InlineData("example.org")]
    public async Task Host_ThatIsNotOneAddress_IsRefused(string host) =>
        Assert.Equal(KafkaError.InvalidRequest, await CreateAsync(host));

    private AclBinding Rule(string host) =>
        new(Topic, _topic, AclPattern.Literal, "User:ann", host, Read, AclPermission.Allow);

    private async Task<KafkaError> CreateAsync(string host) =>
        (await _client.AskAsync<CreateAclsResponse>(new CreateAclsRequest([Rule(host)]))).Results[0].Error;
}
