using MessagePack;

namespace ClusterLog.Protocol.Serialization;

/// <content>The limits on arrays and maps.</content>
internal ref partial struct WireReader
{
    private int ReadCount(MessagePackType type, string expected)
    {
        if (!Expect(type, expected))
        {
            return 0;
        }

        var isMap = type == MessagePackType.Map;
        var hasHeader = isMap ? _reader.TryReadMapHeader(out var count) : _reader.TryReadArrayHeader(out count);
        if (hasHeader && (uint)count <= (uint)_limits.CollectionCountMax && (isMap ? 2L * count : count) <= Remaining)
        {
            _elements += count;
            if (_elements <= _limits.ElementsMax)
            {
                return count;
            }

            _failure = WireFailure.Malformed(_start, $"at most {_limits.ElementsMax} entries and fields", "more");
            return 0;
        }

        _failure = WireFailure.BadLength(ref _reader, _start, _limits.CollectionCountMax);
        return 0;
    }
}
