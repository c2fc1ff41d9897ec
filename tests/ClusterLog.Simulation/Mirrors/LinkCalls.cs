using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>Sends a link's metadata commands to random brokers.</summary>
internal sealed class LinkCalls(World world, SimulatedRandom random, TransactionCalls calls)
{
    /// <summary>The link has the name of its one topic.</summary>
    public Task CreateLinkAsync(long id, string topic) =>
        CommitAsync(new CreateLinkCommand(new(id, new(topic, LinkProtocol.Kafka, ["source:1"], [topic]))));

    /// <summary>Repeats the command until it succeeds. Earlier attempts can still arrive after that.</summary>
    public async Task CommitAsync(MetadataCommand command)
    {
        for (var isDone = false; !isDone; await calls.PauseAsync(400))
        {
            Send(command, () => isDone = true);
        }
    }

    /// <summary>One attempt.</summary>
    public void Send(MetadataCommand command, Action onDone)
    {
        world.Clients.Call(random.Next(1, world.Brokers.Count + 1), Serve, static () => { });

        async void Serve(SimulatedBroker broker, ClientCall call)
        {
            try
            {
                await broker.Life!.MetadataService.ChangeAsync(command, CancellationToken.None);
                call.Answer(onDone);
            }
            catch (BrokerException error)
            {
                world.Trace.Note($"link: {command.GetType().Name} failed: {error.Message}");
                call.Lose();
            }
        }
    }
}
