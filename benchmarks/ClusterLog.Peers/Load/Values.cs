using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>The values of a load. They are never overwritten, so clients need no copy.</summary>
internal sealed class Values(PeerLoad load)
{
    private readonly byte[]? _file = load.Values is null ? null : File.ReadAllBytes(load.Values);
    private readonly Payload _random = new(load.RecordBytes, seed: 1);
    private StampedValues? _stamped;

    /// <summary>Starts a run. Its values carry a timestamp unless its id is 0.</summary>
    public void Start(long run) => _stamped = run == 0 ? null : new StampedValues(run, load.RecordBytes, seed: 1);

    public ReadOnlyMemory<byte> Next(long number, long intendedStart)
    {
        if (_file is not null)
        {
            var index = (int)(number % (_file.Length / load.RecordBytes));
            return _file.AsMemory(index * load.RecordBytes, load.RecordBytes);
        }

        return _stamped is null ? _random.Next() : _stamped.Next(intendedStart).ToArray();
    }
}
