using System.Text;

namespace ClusterLog.Cli.Records;

/// <summary>
/// Splits a stream into lines at the byte \n and strips nothing else: a \r before it stays part of the line, so that
/// what is produced and consumed again is the same file byte for byte. A last line without \n is a line; an empty line
/// is an empty line. Not thread-safe.
/// </summary>
/// <remarks>Invariant: 0 &lt;= _start &lt;= _scanned &lt;= _end &lt;= _buffer.Length; no \n lies in [_start,
/// _scanned).</remarks>
internal sealed class LineReader
{
    /// <summary>
    /// The default bound of one line; far above what a broker takes, and far below what would exhaust memory.
    /// </summary>
    public const int DefaultLineBytesMax = 64 * 1024 * 1024;

    private const int InitialBufferBytes = 256 * 1024;

    private readonly Stream _source;
    private readonly int _lineBytesMax;
    private byte[] _buffer;
    private int _start;
    private int _scanned;
    private int _end;
    private bool _isAfterReturn;

    /// <summary>Reads from the stream, which stays the caller's.</summary>
    /// <param name="source">Read in large pieces; needs no buffer of its own.</param>
    /// <param name="bufferBytes">Size of the first buffer; it grows for longer lines.</param>
    /// <param name="lineBytesMax">A longer line throws <see cref="LineTooLongException"/>.</param>
    public LineReader(Stream source, int bufferBytes = InitialBufferBytes, int lineBytesMax = DefaultLineBytesMax)
    {
        _source = source;
        _buffer = new byte[bufferBytes];
        _lineBytesMax = lineBytesMax;
    }

    /// <summary>Bytes taken from the source so far.</summary>
    public long BytesRead { get; private set; }

    /// <summary>Lines given out so far.</summary>
    public long Lines { get; private set; }

    /// <summary>Whether CR and CRLF end a line too.</summary>
    public bool SplitsAtReturn { get; init; }

    /// <summary>Whether the source has no more bytes than those that are buffered.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The unread bytes in memory, for a caller whose items span lines.</summary>
    public ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Consumes buffered bytes and counts the lines that end in them.</summary>
    public void Skip(int count)
    {
        Lines += Buffered[..count].Count((byte)'\n');
        _scanned = _start += count;
    }

    /// <summary>The next line that is already in memory. It is valid until the next <see cref="FillAsync"/>.</summary>
    /// <returns>False when more must be read first.</returns>
    public bool TryReadLine(out ReadOnlyMemory<byte> line)
    {
        if (_isAfterReturn && _start < _end)
        {
            // The LF of a CRLF may arrive in a later read than its CR.
            _scanned = _start += _buffer[_start] == '\n' ? 1 : 0;
            _isAfterReturn = false;
        }

        var unscanned = _buffer.AsSpan(_scanned, _end - _scanned);
        var newline = SplitsAtReturn ? unscanned.IndexOfAny((byte)'\n', (byte)'\r') : unscanned.IndexOf((byte)'\n');
        if (newline >= 0)
        {
            _isAfterReturn = unscanned[newline] == '\r';
            line = _buffer.AsMemory(_start, _scanned + newline - _start);
            _start = _scanned = _scanned + newline + 1;
            Lines++;
            return true;
        }

        _scanned = _end;
        if (HasEnded && _start < _end)
        {
            line = _buffer.AsMemory(_start, _end - _start);
            _start = _end;
            Lines++;
            return true;
        }

        line = default;
        return false;
    }

    /// <summary>
    /// Reads more. A source that cannot be cancelled (a terminal, a pipe) is left reading when the token fires;
    /// the reader must not be used after that.
    /// </summary>
    /// <returns>False when the source has ended and every line has been given out.</returns>
    public async ValueTask<bool> FillAsync(CancellationToken cancellationToken)
    {
        if (HasEnded)
        {
            return _start < _end;
        }

        MakeRoom();
        int count;
        try
        {
            var pending = _source.ReadAsync(_buffer.AsMemory(_end), cancellationToken);
            count = pending.IsCompleted ? await pending : await pending.AsTask().WaitAsync(cancellationToken);
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidDataException(
                $"The input starts as UTF-16 or UTF-32, but is invalid or truncated at or after line {Lines + 1}.", error);
        }

        BytesRead += count;
        _end += count;
        HasEnded = count == 0;
        return !HasEnded || _start < _end;
    }

    private void MakeRoom()
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _scanned -= _start;
            _start = 0;
        }

        if (_end < _buffer.Length)
        {
            return;
        }

        if (_end > _lineBytesMax)
        {
            throw new LineTooLongException(Lines + 1, _lineBytesMax);
        }

        Array.Resize(ref _buffer, (int)Math.Min((long)_buffer.Length * 2, _lineBytesMax + 1L));
    }
}
