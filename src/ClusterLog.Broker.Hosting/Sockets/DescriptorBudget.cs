using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>Keeps the highest file descriptors of a process free of connections, for all of its brokers together. Thread safe.</summary>
/// <remarks>
/// POSIX assigns the lowest free descriptor, so a new socket's number shows that all lower ones are in use. Unlike a count of connections,
/// this includes whatever the runtime and a host application have open.
/// </remarks>
internal sealed class DescriptorBudget(int limit)
{
    /// <summary>For assemblies that are loaded later, log files and new threads.</summary>
    public const int RuntimeReserve = 64;

    /// <summary>About what the runtime has open after its start.</summary>
    private const int RuntimeFiles = 200;

    private readonly Lock _gate = new();
    private int _reserved;
    private int _connections;

    // Never lowered: connections must not take the descriptors of a broker that is restarting.
    private volatile int _peak;

    public static DescriptorBudget Process { get; } = new(OpenFileLimit.Current);

    public int Limit => limit;

    /// <summary>The first descriptor number that is reserved.</summary>
    public int FirstReserved => Math.Max(0, limit - RuntimeReserve - _peak);

    /// <summary>An estimate of the further connections that fit below the reserve. It can be negative.</summary>
    public int ConnectionsLeft => FirstReserved - RuntimeFiles - Volatile.Read(ref _connections);

    public void CountConnections(int change) => Interlocked.Add(ref _connections, change);

    /// <summary>Sets descriptors aside for brokers that have yet to start.</summary>
    public void Expect(int descriptors)
    {
        lock (_gate)
        {
            // Dozens of brokers in one process, as in a test suite, never reach their peaks together. Their whole
            // reserves would leave nothing for connections.
            var shared = Math.Min(_reserved + descriptors, limit / 4 * 3);
            _peak = Math.Max(_peak, Math.Max(shared, descriptors));
        }
    }

    public void Reserve(int descriptors)
    {
        lock (_gate)
        {
            Expect(descriptors);
            _reserved += descriptors;
        }
    }

    /// <summary>Makes a stopped broker's reservation available to the next broker.</summary>
    public void Release(int descriptors) => Reserve(-descriptors);
}
