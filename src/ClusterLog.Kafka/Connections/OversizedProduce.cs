using System.Buffers;
using System.IO.Pipelines;
using System.Reflection;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// Reads a Produce request that is above the request limit, and discards its records as they arrive. What is left
/// names the partitions that get an error. A closed connection would make the producer retry until it times out.
/// </summary>
/// <param name="length">The frame's length. Its prefix has been consumed.</param>
internal sealed class OversizedProduce(
    PipeReader input, int length, int keptBytesMax, CancellationToken cancellationToken)
{
    /// <summary>Kafka's default socket.request.max.bytes.</summary>
    public const int BytesMax = 100 << 20;

    private static readonly ApiAttribute Api = typeof(ProduceRequest).GetCustomAttribute<ApiAttribute>()!;

    private readonly ArrayBufferWriter<byte> _kept = new();
    private long _left = length;
    private bool _isFlexible;

    /// <summary>Returns the request with empty record sets.</summary>
    /// <exception cref="InvalidDataException">It is another request, is malformed, or has too many headers.</exception>
    /// <exception cref="EndOfStreamException">The client has left.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync()
    {
        var (key, version) = (await ReadIntegerAsync(sizeof(short)), await ReadIntegerAsync(sizeof(short)));
        if (key != Api.Key || version < Api.Min || version > Api.Max)
        {
            throw new InvalidDataException($"it has API key {key} and version {version}");
        }

        // Correlation id and client id, which is never in the flexible encoding.
        await TakeAsync(sizeof(int));
        await KeepStringAsync();
        _isFlexible = version >= Api.Flexible;
        await KeepTagsAsync();

        // Transactional id, acks and timeout.
        await KeepStringAsync();
        await TakeAsync(sizeof(short) + sizeof(int));
        for (var topics = await ReadLengthAsync(sizeof(int)); topics > 0; topics--)
        {
            await KeepStringAsync();
            for (var partitions = await ReadLengthAsync(sizeof(int)); partitions > 0; partitions--)
            {
                await TakeAsync(sizeof(int));
                await TakeAsync(Math.Max(0, await ReadLengthAsync(sizeof(int), keeps: false)), keeps: false);
                new KafkaWriter(_kept, (short)version, _isFlexible).WriteCount(0);
                await KeepTagsAsync();
            }

            await KeepTagsAsync();
        }

        await KeepTagsAsync();
        await TakeAsync(_left, keeps: false);
        return _kept.WrittenMemory;
    }

    private async ValueTask KeepStringAsync() => await TakeAsync(Math.Max(0, await ReadLengthAsync(sizeof(short))));

    private async ValueTask KeepTagsAsync()
    {
        for (var tags = _isFlexible ? await ReadUnsignedAsync() : 0; tags > 0; tags--)
        {
            await ReadUnsignedAsync();
            await TakeAsync(await ReadUnsignedAsync());
        }
    }

    private async ValueTask<long> ReadLengthAsync(int bytes, bool keeps = true) =>
        _isFlexible ? await ReadUnsignedAsync(keeps) - 1 : await ReadIntegerAsync(bytes, keeps);

    private async ValueTask<long> ReadIntegerAsync(int bytes, bool keeps = true)
    {
        long value = (sbyte)await TakeAsync(1, keeps);
        for (var i = 1; i < bytes; i++)
        {
            value = (value << 8) + await TakeAsync(1, keeps);
        }

        return value;
    }

    private async ValueTask<long> ReadUnsignedAsync(bool keeps = true)
    {
        var value = 0L;
        for (var shift = 0; shift < 32; shift += 7)
        {
            var next = await TakeAsync(1, keeps);
            value |= (long)(next & 0x7f) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new InvalidDataException("a varint exceeds 5 bytes");
    }

    /// <summary>Consumes bytes, and returns the last of them.</summary>
    private async ValueTask<byte> TakeAsync(long count, bool keeps = true)
    {
        if (count > _left || (keeps && _kept.WrittenCount + count > keptBytesMax))
        {
            throw new InvalidDataException(count > _left
                ? $"a field needs {count} bytes, and {_left} are left"
                : $"it has more than {keptBytesMax} bytes besides its records");
        }

        _left -= count;
        byte last = 0;
        while (count > 0)
        {
            var read = await input.ReadAsync(cancellationToken);
            await SocketThread.Leave();
            if (read.Buffer.IsEmpty)
            {
                throw new EndOfStreamException();
            }

            var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, count));
            if (keeps)
            {
                part.CopyTo(_kept.GetSpan((int)part.Length));
                _kept.Advance((int)part.Length);
            }

            new SequenceReader<byte>(part).TryPeek(part.Length - 1, out last);
            count -= part.Length;
            input.AdvanceTo(part.End);
        }

        return last;
    }
}
