using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.Redis;

/// <summary>
/// XADD, pipelined. Where replicas are waited for, a WAIT follows what is sent together; it holds up its connection, so that
/// partitions have one each, up to twelve.
/// </summary>
internal sealed class RedisPublisher : IPublisher
{
    private const int LanesMax = 12;
    private const int SendBytes = 64 * 1024;

    private readonly Lane[] _lanes;
    private readonly byte[][] _prefixes;

    /// <summary>Connects.</summary>
    public RedisPublisher(int port, int waitsFor, int partitions, Flight flight)
    {
        _lanes = [.. Enumerable.Range(0, waitsFor > 0 ? Math.Min(partitions, LanesMax) : 1).Select(_ => new Lane(port, waitsFor, flight))];
        _prefixes = [.. Enumerable.Range(0, partitions).Select(static i => Encoding.ASCII.GetBytes(
            $"*5\r\n{RedisPeer.Bulk("XADD")}{RedisPeer.Bulk(RedisPeer.Key(i))}{RedisPeer.Bulk("*")}{RedisPeer.Bulk("v")}$"))];
    }

    /// <inheritdoc/>
    public void Publish(int partition, long number, ReadOnlyMemory<byte> value) =>
        _lanes[partition % _lanes.Length].Publish(_prefixes[partition], number, value.Span);

    /// <inheritdoc/>
    public void Flush() => Array.ForEach(_lanes, static lane => lane.Send());

    private sealed class Lane
    {
        private readonly Wire _wire;
        private readonly Flight _flight;
        private readonly byte[]? _wait;
        private readonly ConcurrentQueue<long> _numbers = new();
        private readonly Queue<long> _stored = new();

        public Lane(int port, int waitsFor, Flight flight)
        {
            _wire = new Wire(port);
            _flight = flight;
            _wait = waitsFor == 0 ? null : Encoding.ASCII.GetBytes(string.Create(
                CultureInfo.InvariantCulture, $"*3\r\n{RedisPeer.Bulk("WAIT")}{RedisPeer.Bulk($"{waitsFor}")}{RedisPeer.Bulk("0")}"));
            Reader.Start(_wire, ReadOne);
        }

        public void Publish(ReadOnlySpan<byte> prefix, long number, ReadOnlySpan<byte> value)
        {
            const int NumbersMax = 24;
            _numbers.Enqueue(number);
            var command = new SpanText(_wire.Reserve(prefix.Length + value.Length + NumbersMax));
            command.Add(prefix);
            command.Add(value.Length);
            command.Add("\r\n"u8);
            command.Add(value);
            command.Add("\r\n"u8);
            _wire.Advance(command.Length);
            if (_wire.Unsent >= SendBytes)
            {
                Send();
            }
        }

        public void Send()
        {
            if (_wire.Unsent > 0 && _wait is not null)
            {
                _wire.Write(_wait);
            }

            _wire.Send();
        }

        /// <summary>An id answers XADD, a number of replicas answers WAIT.</summary>
        private bool ReadOne()
        {
            var reader = new RespReader(_wire.Received);
            if (!reader.TryRead(out var kind, out _, out _))
            {
                return false;
            }

            _wire.Consume(reader.Length);
            if (kind == (byte)'$')
            {
                _numbers.TryDequeue(out var number);
                if (_wait is null)
                {
                    _flight.Complete(number);
                }
                else
                {
                    _stored.Enqueue(number);
                }
            }
            else
            {
                while (_stored.TryDequeue(out var number))
                {
                    _flight.Complete(number);
                }
            }

            return true;
        }
    }
}
