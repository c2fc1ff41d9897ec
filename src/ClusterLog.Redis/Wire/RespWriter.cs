using System.Buffers.Text;
using System.Text;
using ClusterLog.Protocol;

namespace ClusterLog.Redis.Wire;

/// <summary>Encodes replies into a pooled buffer. In RESP2, the types of RESP3 get their older form.</summary>
internal sealed class RespWriter(bool isResp3 = false) : IDisposable
{
    private const int HeaderBytesMax = 23;

    private byte[] _buffer = [];

    public bool IsResp3 { get; set; } = isResp3;

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    /// <summary>As <see cref="Written"/>. Valid until the next change.</summary>
    public ReadOnlyMemory<byte> Memory => _buffer.AsMemory(0, Length);

    public RespWriter Ok() => Raw("+OK\r\n"u8);

    public RespWriter Simple(string text) => Line('+', text);

    /// <param name="message">Starts with a prefix such as <c>ERR</c>.</param>
    public RespWriter Error(string message) => Line('-', message);

    public RespWriter Integer(long value) => Header(':', value);

    public RespWriter Integer(long? value) => value is { } known ? Integer(known) : Null();

    public RespWriter Bulk(ReadOnlySpan<byte> value) => Header('$', value.Length).Raw(value).Raw("\r\n"u8);

    public RespWriter Bulk(string text) => Header('$', Encoding.UTF8.GetByteCount(text)).Text(text).Raw("\r\n"u8);

    /// <summary>Text that a terminal shows as it is.</summary>
    public RespWriter Verbatim(string text) => IsResp3
        ? Header('=', Encoding.UTF8.GetByteCount(text) + 4).Raw("txt:"u8).Text(text).Raw("\r\n"u8)
        : Bulk(text);

    public RespWriter Null() => Raw(IsResp3 ? "_\r\n"u8 : "$-1\r\n"u8);

    public RespWriter NullArray() => Raw(IsResp3 ? "_\r\n"u8 : "*-1\r\n"u8);

    public RespWriter Array(long count) => Header('*', count);

    public RespWriter Map(long pairs) => IsResp3 ? Header('%', pairs) : Array(2 * pairs);

    public RespWriter Set(long count) => Header(IsResp3 ? '~' : '*', count);

    public RespWriter Push(long count) => Header(IsResp3 ? '>' : '*', count);

    public RespWriter Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
        return this;
    }

    /// <summary>Takes back what was written after this length. An empty writer gives up a large buffer.</summary>
    public void Truncate(int length)
    {
        Length = length;
        if (length == 0 && _buffer.Length > MemoryBudget.AllowanceBytes)
        {
            Replace([]);
        }
    }

    public void Dispose()
    {
        Length = 0;
        Replace([]);
    }

    /// <summary>A line break in a user's text would start another reply.</summary>
    private RespWriter Line(char type, string text) =>
        Raw([(byte)type]).Text(text.Replace('\r', ' ').Replace('\n', ' ')).Raw("\r\n"u8);

    private RespWriter Header(char type, long number)
    {
        var room = Room(HeaderBytesMax);
        room[0] = (byte)type;
        Utf8Formatter.TryFormat(number, room[1..], out var digits);
        "\r\n"u8.CopyTo(room[(1 + digits)..]);
        Length += digits + 3;
        return this;
    }

    private RespWriter Text(string text)
    {
        var written = Encoding.UTF8.GetBytes(text, Room(Encoding.UTF8.GetByteCount(text)));
        Length += written;
        return this;
    }

    private Span<byte> Room(int bytes)
    {
        if (Length + bytes > _buffer.Length)
        {
            var larger = BufferPool.Bytes.Rent(Math.Max(256, Length + bytes));
            Written.CopyTo(larger);
            Replace(larger);
        }

        return _buffer.AsSpan(Length);
    }

    private void Replace(byte[] buffer)
    {
        if (_buffer.Length > 0)
        {
            BufferPool.Bytes.Return(_buffer);
        }

        _buffer = buffer;
    }
}
