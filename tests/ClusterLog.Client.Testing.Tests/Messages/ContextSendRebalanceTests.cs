using ClusterLog.Client.Hosting;
using static ClusterLog.Client.Testing.Tests.Messages.Service;

namespace ClusterLog.Client.Testing.Tests.Messages;

[Collection(nameof(MessageCluster))]
[Trait("Category", "Sweep")]
public sealed class ContextSendRebalanceTests(MessageCluster fixture) : IAsyncDisposable
{
    private const int Keys = 9;
    private const int PerRound = 45;

    private readonly Service _service = new(fixture.Cluster);

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact(Timeout = TimeoutMs)]
    public async Task Output_WhileMembersChangeAndTheTopicGrows_IsSentOnceInKeyOrder()
    {
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:Handler:Workers"] = "3";
        var member = await _service.StartAsync(Forward);
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(Enumerable.Range(round * PerRound, PerRound)
                .Select(number => _service.SendAsync(new Invoice(number), $"{number % Keys}")));
            await _service.Client.Admin.GrowTopicAsync(_service.Name, 2 << round, cancellationToken: Token);
            var next = await _service.StartAsync(Forward);
            await _service.HandledAsync(PerRound / 2);
            await member.StopAsync(Token);
            member = next;
        }

        var output = await _service.OutputAsync(3 * PerRound);
        var numbers = output.ConvertAll(record => record.As<string, Invoice>().Value!.Number);
        Assert.Equal(Enumerable.Range(0, 3 * PerRound), numbers.Order());
        Assert.All(numbers.GroupBy(number => number % Keys), ofKey => Assert.Equal(ofKey.Order(), ofKey));
        Assert.DoesNotContain(_service.Logs.Warnings, warning => warning.Contains("The transaction for offset"));
    }

    private void Forward(ClusterLogBuilder builder) =>
        _service.Handle<Invoice>(builder, isGroup: true, async (invoice, context) =>
        {
            await context.SendAsync(_service.Out, invoice);
            await _service.NoteAsync(invoice);
        });
}
