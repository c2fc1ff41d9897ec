using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Gateways.Tests.Contract;

internal sealed class NativeDriver(ContractUser user) : IQueueDriver
{
    private readonly ClusterLogClient _client = user.Cluster.Connect(user.Credentials);
    private readonly List<Worker> _workers = [];

    public bool KeepsReleasedHandles => false;

    public bool ReportsOutdatedAcks => true;

    public Task CreateAsync(string queue, string? deadLetterQueue = null)
    {
        Dictionary<string, string> settings =
            deadLetterQueue is null ? [] : new() { [SubscriptionSetting.DeadLetterTopic] = deadLetterQueue };
        return _client.Admin.Queues.CreateAsync(queue, new() { Settings = settings }, user.Token);
    }

    public async Task SendAsync(string queue, string body)
    {
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(queue, Encoding.UTF8.GetBytes(body)), user.Token);
    }

    public async Task<QueueMessage[]> ReceiveAsync(string queue, int messagesMax)
    {
        var worker = _client.OpenWorker(queue);
        _workers.Add(worker);
        var records = await worker.ReceiveAsync(messagesMax, ContractUser.Patience, user.Token);
        return [.. records.Select(one => new QueueMessage(queue, TextOf(one), new Lease(worker, one)))];
    }

    public async Task<bool> TryAckAsync(QueueMessage message)
    {
        var (worker, record) = (Lease)message.Handle;
        try
        {
            await worker.AckAsync([record], user.Token);
            return true;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.LeaseLost)
        {
            return false;
        }
    }

    public Task ReleaseAsync(QueueMessage message)
    {
        var (worker, record) = (Lease)message.Handle;
        return worker.ReleaseAsync([record], cancellationToken: user.Token);
    }

    public async Task RejectAsync(QueueMessage[] messages)
    {
        foreach (var (worker, record) in messages.Select(static one => (Lease)one.Handle))
        {
            await worker.RejectAsync([record], "rejected", user.Token);
        }
    }

    public async Task<(long Ready, long? InFlight)> CountAsync(string queue)
    {
        var depth = await _client.Admin.Queues.CountAsync(queue, user.Token);
        return (depth.Ready, depth.InFlight);
    }

    public async Task<long> CountDeadLettersAsync(string queue, string deadLetterQueue) =>
        (await _client.Admin.DescribeSubscriptionAsync(queue, user.Token)).DeadLetters ?? -1;

    public Task RedriveAsync(string queue, string deadLetterQueue) =>
        _client.Admin.RedriveAsync(queue, cancellationToken: user.Token);

    public async Task RouteAsync(string source, string queue)
    {
        await _client.Admin.Routes.CreateAsync(new ExchangeDefinition(source, "fanout"), user.Token);
        await _client.Admin.Routes.CreateAsync(new BindingDefinition(source, queue), user.Token);
    }

    public bool IsAccessDenied(Exception error) => error is ClusterLogException { Code: ErrorCode.AccessDenied };

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_workers.Select(static worker => worker.DisposeAsync().AsTask()));
        await _client.DisposeAsync();
    }

    private static string TextOf(LeasedRecord leased) => Encoding.UTF8.GetString(leased.Record.Value!.Value.Span);

    private sealed record Lease(Worker Worker, LeasedRecord Record);
}
