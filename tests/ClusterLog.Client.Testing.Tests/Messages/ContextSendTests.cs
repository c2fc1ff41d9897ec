using System.Collections.Concurrent;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Testing.Tests.Outboxes;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Client.Testing.Tests.Messages.Service;

namespace ClusterLog.Client.Testing.Tests.Messages;

[Collection(nameof(MessageCluster))]
public sealed class ContextSendTests(MessageCluster fixture) : IAsyncDisposable
{
    private readonly Service _service = new(fixture.Cluster);
    private readonly ConcurrentDictionary<int, int> _attempts = [];

    private Admin Admin => _service.Client.Admin;

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FailedAttempts_SendNothing_AndTheLastIsCommittedWithItsInput(bool isGroup)
    {
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:CommitInterval"] = "1.00:00:00";
        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, isGroup, async (invoice, context) =>
        {
            await context.SendAsync(_service.Out, invoice);
            ArgumentOutOfRangeException.ThrowIfLessThan(CountAttempt(invoice), 3);
        }));

        await _service.SendAsync(new Invoice(1));

        Assert.Equal([1], await NumbersAsync(1));
        await Shop.UntilAsync(async () => isGroup
            ? (await Admin.DescribeGroupAsync(_service.Name, Token)).Partitions[0].CommittedOffset?.Value == 1
            : await IsEmptyAsync(_service.Name));
        Assert.Equal(3, _attempts[1]);
        Assert.DoesNotContain(_service.Logs.Warnings, warning => warning.Contains("could not settle"));
    }

    [Fact]
    public async Task BinaryKey_ThatIsPassedOn_KeepsItsBytes()
    {
        byte[] key = [0xFF, 1];
        var context = new MessageContext { Record = new(new("t", 0), default, default, key, null, []) };

        await context.SendAsync("out", new Invoice(1), context.Key);

        Assert.Equal(key, Assert.Single(context.Sent).Record.Key!.Value.ToArray());
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RefusedOutput_FailsOnlyItsMessage(bool isGroup)
    {
        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, isGroup, async (invoice, context) =>
        {
            await context.SendAsync(_service.Out, invoice);
            await context.SendAsync(invoice.Number == 1 ? "no-such-topic" : _service.Out, invoice);
        }));

        await _service.SendAsync(new Invoice(1));
        await _service.SendAsync(new Invoice(2));

        Assert.Contains("no-such-topic", (await _service.LetterReasonsAsync(1))[0]);
        Assert.Equal([2, 2], await NumbersAsync(2));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(1)]
    [InlineData(4)]
    public async Task GroupWorkers_ThatFinishOutOfOrder_CommitInOrder(int workers)
    {
        const int Count = 40;
        var first = await _service.StartAsync(_ => { });
        await Task.WhenAll(Enumerable.Range(0, Count).Select(n => _service.SendAsync(new Invoice(n), $"{n % 7}")));
        await first.StopAsync(Token);
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:Handler:Workers"] = $"{workers}";

        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, true, async (invoice, context) =>
        {
            CountAttempt(invoice);
            await Shop.UntilAsync(() => Task.FromResult(workers == 1 || invoice.Number > 0 || _attempts.Count >= 7));
            if (invoice.Number % 5 != 3)
            {
                await context.SendAsync(_service.Out, invoice);
            }
        }));

        Assert.Equal(Enumerable.Range(0, Count).Where(n => n % 5 != 3), await NumbersAsync(Count * 4 / 5));
        Assert.All(_attempts.Values, attempts => Assert.Equal(1, attempts));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Output_BehindARecordThatIsLeftAtShutdown_IsNotSent()
    {
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:Handler:Workers"] = "2";
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:Handler:StopTimeout"] = "00:00:00";
        var stuck = await _service.StartAsync(builder => _service.Handle<Invoice>(builder, true, async (one, context) =>
        {
            await ForwardAsync(one, context);
            await _service.NoteAsync(one);
            await Task.Delay(one.Number == 0 ? Timeout.Infinite : 0, context.CancellationToken);
        }));
        await _service.SendAsync(new Invoice(0));
        await _service.SendAsync(new Invoice(1));
        await _service.HandledAsync(2);

        await stuck.StopAsync(Token);
        Assert.Empty(await NumbersAsync(0));

        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, isGroup: true, ForwardAsync));
        Assert.Equal([0, 1], await NumbersAsync(2));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task AbandonedAttempt_SendsNothing()
    {
        var release = new TaskCompletionSource();
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:ProcessingTimeout"] = "00:00:01";
        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, true, async (invoice, context) =>
        {
            var attempt = CountAttempt(invoice);
            await context.SendAsync(_service.Out, new Invoice(attempt == 1 ? -1 : 1));
            await (attempt == 1 ? release.Task : Task.CompletedTask);
            release.TrySetResult();
        }));

        await _service.SendAsync(new Invoice(1));

        Assert.Equal([1], await NumbersAsync(1));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task RedrivenLetterOfAGroup_IsAcknowledgedWithItsOutput()
    {
        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, true, (invoice, context) =>
            CountAttempt(invoice) == 1 ? throw new RejectedMessageException("no") : ForwardAsync(invoice, context)));
        await _service.SendAsync(new Invoice(1));
        await _service.LetterReasonsAsync(1);

        await Admin.RedriveAsync(DeadLetters.OfGroup(_service.Name), null, Token);

        Assert.Equal([1], await NumbersAsync(1));
        await Shop.UntilAsync(() => IsEmptyAsync($"{_service.Name}._redriven"));
        Assert.Equal(2, _attempts[1]);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Request_IsAnsweredAfterItsOutputIsCommitted()
    {
        MessageContext? kept = null;
        var queue = _service.Name;
        await _service.StartAsync(builder => builder.AddRequestHandler<Invoice, int>(queue, async (one, context) =>
        {
            kept = context;
            await ForwardAsync(one, context);
            return 42;
        }));

        var reply = await _service.Sender.RequestAsync<Invoice, int>(
            _service.Name, new(1), new() { Timeout = TimeSpan.FromMinutes(1) }, Token);

        Assert.Equal(42, reply);
        Assert.Equal([1], await NumbersAsync(1));
        await Assert.ThrowsAsync<InvalidOperationException>(() => kept!.SendAsync(_service.Out, 2));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Sweep")]
    public async Task Output_ThroughCrashesOfBrokersAndHosts_IsSentOnce(bool isGroup)
    {
        const int Count = 120;
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Brokers = 3 }, Token);
        await using var service = new Service(cluster);
        service.Configuration["ClusterLog:Transactions:Timeout"] = "00:00:05";
        service.Configuration[$"ClusterLog:Workers:{service.Name}:Lease"] = "00:00:05";
        service.Configuration[$"ClusterLog:Workers:{service.Name}:Workers"] = "3";
        service.Configuration[$"ClusterLog:Consumers:{service.Name}:InstanceId"] = "only";
        service.Configuration[$"ClusterLog:Consumers:{service.Name}:CommitInterval"] = "00:00:00.01";
        service.Configuration[$"ClusterLog:Consumers:{service.Name}:Handler:Workers"] = "3";
        await service.StartAsync(_ => { });
        await Task.WhenAll(Enumerable.Range(0, Count).Select(n => service.SendAsync(new Invoice(n), $"{n % 9}")));

        for (var broker = 1; broker <= 3; broker++)
        {
            var host = await service.StartAsync(Forward);
            await service.HandledAsync(Count / 10);
            await cluster.KillBrokerAsync(broker);
            await service.HandledAsync(Count / 10);
            await host.Services.GetRequiredService<ClusterLogClient>().DisposeAsync();
            service.Forget(host);
            await cluster.StartBrokerAsync(broker, Token);
        }

        await service.StartAsync(Forward);
        var output = await service.OutputAsync(Count);
        Assert.Equal(Enumerable.Range(0, Count), output.Select(one => one.As<string, Invoice>().Value!.Number).Order());

        void Forward(ClusterLogBuilder builder) => service.Handle<Invoice>(builder, isGroup, async (invoice, context) =>
        {
            await context.SendAsync(service.Out, invoice);
            await service.NoteAsync(invoice);
        });
    }

    [Fact]
    public async Task Context_InAUnitTest_KeepsWhatIsSent()
    {
        var context = new MessageContext();

        await context.SendAsync("invoices", new Invoice(1), key: "k");

        var sent = Assert.Single(context.Sent);
        Assert.Equal(("invoices", new Invoice(1)), (sent.Record.Topic, sent.Message));
    }

    private Task ForwardAsync(Invoice invoice, MessageContext context) => context.SendAsync(_service.Out, invoice);

    private async Task<bool> IsEmptyAsync(string queue) =>
        await Admin.Queues.CountAsync(queue, Token) == new QueueDepth(0, 0, 0, 0, 0);

    private int CountAttempt(Invoice invoice) => _attempts.AddOrUpdate(invoice.Number, 1, (_, count) => count + 1);

    private async Task<IEnumerable<int>> NumbersAsync(int count) =>
        (await _service.OutputAsync(count)).Select(record => record.As<string, Invoice>().Value!.Number);
}
