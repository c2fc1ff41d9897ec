using System.Text.RegularExpressions;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using StackExchange.Redis;

namespace ClusterLog.Gateways.Tests.Contract;

/// <summary>A queue is a stream with a group of the same name. Redis has no release, dead letters or routes.</summary>
internal sealed partial class RedisDriver(ContractUser user) : IQueueDriver
{
    private const int Broker = 3;

    private readonly string _consumer = $"{Guid.NewGuid():N}";
    private readonly Lazy<Task<ConnectionMultiplexer>> _connection = new(() => ConnectAsync(user));

    public bool KeepsReleasedHandles => true;

    public bool ReportsOutdatedAcks => false;

    public bool HasRoutes => false;

    public string SubscriptionOf(string created) => QueueName.Resolve(created, created);

    public async Task CreateAsync(string queue, string? deadLetterQueue = null) =>
        await (await OpenAsync()).StreamCreateConsumerGroupAsync(queue, queue, StreamPosition.Beginning);

    public async Task SendAsync(string queue, string body) =>
        await (await OpenAsync()).StreamAddAsync(queue, "value", body);

    // This client has no blocking read, because it shares its connection.
    public async Task<QueueMessage[]> ReceiveAsync(string queue, int messagesMax)
    {
        using var redis = await Redis.RespClient.ConnectAsync(user, Broker);
        var reply = await redis.RunAsync(
            $"XREADGROUP GROUP {queue} {_consumer} COUNT {messagesMax} BLOCK 0 STREAMS {queue} >");
        var entries = Entry().Matches(reply).Select(static one => (Id: one.Groups[1].Value, Body: one.Groups[2].Value));
        return reply is ['-', .. var error]
            ? throw new InvalidOperationException(error)
            : [.. entries.Select(entry => new QueueMessage(queue, entry.Body, entry.Id))];
    }

    public async Task<bool> TryAckAsync(QueueMessage message) =>
        await (await OpenAsync()).StreamAcknowledgeAsync(message.Queue, message.Queue, (string)message.Handle) == 1;

    public async Task<(long Ready, long? InFlight)> CountAsync(string queue)
    {
        var group = Assert.Single(await (await OpenAsync()).StreamGroupInfoAsync(queue));

        // Its pending count leaves out the leases of other protocols.
        return (group.Lag!.Value, null);
    }

    public Task ReleaseAsync(QueueMessage message) => throw new NotSupportedException();

    public Task RejectAsync(QueueMessage[] messages) => throw new NotSupportedException();

    public Task<long> CountDeadLettersAsync(string queue, string deadLetterQueue) => throw new NotSupportedException();

    public Task RedriveAsync(string queue, string deadLetterQueue) => throw new NotSupportedException();

    public Task RouteAsync(string source, string queue) => throw new NotSupportedException();

    public bool IsAccessDenied(Exception error) => error.Message.StartsWith("NOPERM", StringComparison.Ordinal);

    public async ValueTask DisposeAsync() =>
        await (_connection.IsValueCreated ? (await _connection.Value).DisposeAsync() : default);

    [GeneratedRegex(@"\[(\d+-\d+) \[value ([^ \]]*)")]
    private static partial Regex Entry();

    private static Task<ConnectionMultiplexer> ConnectAsync(ContractUser user)
    {
        var patienceMs = (int)ContractUser.Patience.TotalMilliseconds;
        var options = new ConfigurationOptions
        {
            EndPoints = { { GatewayCluster.Host, user.Cluster.Brokers[Broker - 1].Options.Redis.Listen!.Port } },
            User = user.Name,
            Password = user.Credentials.Password,
            Ssl = true,
            ConnectTimeout = patienceMs,
            SyncTimeout = patienceMs,
            AsyncTimeout = patienceMs,
        };
        options.CertificateValidation += user.IsTrusted;
        return ConnectionMultiplexer.ConnectAsync(options);
    }

    private async Task<IDatabase> OpenAsync() => (await _connection.Value).GetDatabase();
}
