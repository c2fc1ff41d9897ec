using ClusterLog.Gateways.Tests.Amqp.Clusters;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ReplyTextTests(SharedCluster shared) : AmqpTest(shared)
{
    [Theory]
    [InlineData("x-message-ttl", 5, "received '5' but current is none")]
    [InlineData("x-max-priority", 3, "received '3' but current is none")]
    [InlineData("x-overflow", "reject-publish", "received 'reject-publish' but current is 'drop-head'")]
    public async Task QueueDeclare_OtherArgument_NamesItAsRabbitMqDoes(string name, object value, string expected)
    {
        await One.DeclareAsync("q");

        var text = await ReplyTextAsync(() => One.DeclareAsync("q", (name, value)));

        Assert.Equal(
            $"PRECONDITION_FAILED - inequivalent arg '{name}' for queue 'q' in vhost '{Host}': {expected}", text);
    }

    [Fact]
    public async Task ExchangeDeclare_UnknownType_ListsTheTypes()
    {
        var text = await ReplyTextAsync(() => One.ExchangeDeclareAsync("e", "delayed"));

        Assert.StartsWith("PRECONDITION_FAILED - Invalid exchange '", text, StringComparison.Ordinal);
        Assert.EndsWith("x-modulus-hash, x-random, x-local-random", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task BasicConsume_QueueWithAnExclusiveConsumer_SaysInExclusiveUse()
    {
        await One.DeclareAsync("q");
        await One.ListenAsync("q", exclusive: true);

        var text = await ReplyTextAsync(() => Two.ListenAsync("q"));

        Assert.Equal($"ACCESS_REFUSED - queue 'q' in vhost '{Host}' in exclusive use", text);
    }

    private static async Task<string> ReplyTextAsync(Func<Task> call) =>
        (await Assert.ThrowsAnyAsync<OperationInterruptedException>(call)).ShutdownReason!.ReplyText;
}
