using ClusterLog.Amqp.Model;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Kafka.Admin;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>
/// No protocol repeats unbounded input or control characters in an error. The Web folder covers HTTP.
/// </summary>
public sealed class ErrorTextTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private static readonly string Huge = "a\e\n\u009b" + new string('h', 4000);

    [Fact]
    public async Task Native_HugeNames_AreShortenedAndEscaped()
    {
        var admin = cluster.Gateways.Client.Admin;
        CatalogKey key = new("test", AclResourceType.Topic, "t", Huge[..200]);
        Task[] requests =
        [
            admin.DeleteTopicAsync(Huge, Token),
            admin.CreateTopicAsync(Huge, new(), Token),
            admin.DeleteSubscriptionAsync(Huge, Token),
            admin.DeleteGroupAsync(Huge, Token),

            // This error repeats the whole key, so only the connection's own check shortens it.
            admin.Catalog.ChangeAsync([CatalogChange.Check(key, 7)], Token),
        ];

        foreach (var request in requests)
        {
            AssertPrintable((await Assert.ThrowsAsync<ClusterLogException>(() => request)).Message);
        }
    }

    [Fact]
    public async Task Kafka_HugeNameOrSetting_IsShortenedAndEscaped()
    {
        using var kafka = await KafkaCaller.OpenAsync(new(cluster, Stranger, "unused"));
        CreateTopicsRequest.Topic[] topics = [new(Huge, 1, 1, [], []), new("t", 1, 1, [], [new(Huge, Huge)])];

        var response = (CreateTopicsResponse)await kafka.AskAsync(new CreateTopicsRequest(topics, 1000, false));

        Assert.Equal(2, response.Topics.Length);
        Assert.All(response.Topics, static topic => AssertPrintable(topic.Message));
    }

    [Fact]
    public void Amqp_HugeMessage_IsShortenedAndEscaped() =>
        AssertPrintable(AmqpException.Precondition(Huge).ReplyText["PRECONDITION_FAILED - ".Length..]);

    [Fact]
    public void Aws_HugeMessage_IsShortenedAndEscaped() =>
        AssertPrintable(AwsException.Invalid("QueueName", Huge, "Too long.").Text);

    private static void AssertPrintable(string? message)
    {
        Assert.Contains(@"a\u001b\n\u009bhhh", message, StringComparison.Ordinal);
        Assert.InRange(message!.Length, 1, PrintableText.ErrorLengthMax);
        Assert.DoesNotContain(message, char.IsControl);
    }
}
