using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Simulation.Brokers;

/// <summary>
/// Where a broker's log goes: into the trace, for a reader; and from it the simulation hears of replicas that have
/// stopped, as an operator would.
/// </summary>
internal sealed class SimulatedLoggers(BrokerLife life, SimulatedBroker broker) : ILoggerFactory, ILogger
{
    private const int ReplicaFailed = 5001;

    /// <summary>The unexpected exceptions that a native request or a link catches and logs.</summary>
    private static readonly string[] Defects = ["RequestFaulted", "LinkFailed", "StepFailed", "CopyFaulted"];

    public ILogger Logger => this;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("A simulation has one log.");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) =>
        logLevel >= LogLevel.Error || (broker.World.Trace.IsReadable && logLevel >= LogLevel.Debug);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (broker.World.Trace.IsReadable)
        {
            broker.World.Trace.Note($"{broker.Id} logs: {formatter(state, exception)} {exception?.Message ?? ""}");
        }

        if (eventId.Id == ReplicaFailed && !life.IsDead)
        {
            broker.OnReplicaFailed(exception);
        }

        if (Defects.Contains(eventId.Name) && !life.IsDead && !broker.Disk.IsDown)
        {
            throw new ViolationException(
                nameof(Invariant.NoInternalError), $"{broker} logs: {formatter(state, exception)}: {exception}");
        }
    }

    public void Dispose()
    {
        // Nothing is held.
    }
}
