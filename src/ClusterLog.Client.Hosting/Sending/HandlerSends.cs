using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting.Transactions;
using ClusterLog.Client.Records;
using ClusterLog.Client.Registration;
using ClusterLog.Client.Transactions;

namespace ClusterLog.Client.Hosting.Sending;

/// <summary>What the handlers of one worker or member need to send through their contexts. Thread safe.</summary>
internal sealed class HandlerSends : IAsyncDisposable
{
    // An id has at most 255 bytes, and a character of a group's name up to three.
    private const int PrefixLengthMax = 64;

    private readonly Lazy<ClusterLogClient> _client;
    private readonly Lazy<TransactionPool> _pool;

    /// <param name="name">The group or queue, with which the transactional ids begin.</param>
    public HandlerSends(IServiceProvider services, string? key, string name, TransactionPoolOptions options)
    {
        Pipeline = ClusterLogServices.Resolve<SendPipeline>(services, key);
        _client = new(() => ClusterLogServices.Resolve<ClusterLogClient>(services, key));

        // The ids are random. With InstanceName, two members of one group in this process would fence each other.
        var prefix = string.Concat(name.EnumerateRunes().Take(PrefixLengthMax));
        _pool = new(() => new TransactionPool(_client.Value, prefix, options with { InstanceName = null }));
        if (ClusterLogServices.Resolve<IClusterLogClient>(services, key) is not (SharedClient or ClusterLogClient))
        {
            Refusal = $"the application has replaced {nameof(IClusterLogClient)}";
        }
    }

    public SendPipeline Pipeline { get; }

    /// <summary>Why the sends could not be committed with their input; null if they can.</summary>
    public string? Refusal { get; set; }

    public HandlerOutput? OutputOf(MessageContext context) =>
        context.SentCount == 0 ? null : new TransactionalOutput(_client.Value.Access, _pool.Value, context.Records);

    public ValueTask DisposeAsync() => _pool.IsValueCreated ? _pool.Value.DisposeAsync() : ValueTask.CompletedTask;
}
