using System.Buffers;

namespace ClusterLog.Redis.Wire;

/// <summary>
/// Reads commands from a byte stream that may be cut anywhere. A command is an array of bulk strings, or one line:
/// <code>
/// *2\r\n $4\r\n XLEN\r\n $6\r\n orders\r\n
/// XLEN orders\r\n
/// </code>
/// </summary>
internal sealed class CommandParser(ConnectionMemory budget) : IDisposable
{
    /// <summary>The longest inline command, as in Redis.</summary>
    public const int LineBytesMax = 64 << 10;

    /// <summary>Redis's <c>proto-max-bulk-len</c>. A longer word is taken for garbage, and is not skipped.</summary>
    public const int WordBytesMax = 512 << 20;

    private const int HeaderBytesMax = 24;

    /// <summary>Redis ignores an array without a positive length.</summary>
    private static readonly (long, long) WordCounts = (long.MinValue, int.MaxValue);

    private readonly ArgumentBuffer _words = new(budget);
    private long _wordsLeft;

    /// <summary>What is missing of the current word, including its line end; 0 between words.</summary>
    private int _bytesLeft;
    private bool _isSkipping;

    /// <summary>Valid after <see cref="ParseResult.Command"/>, until the next read.</summary>
    public Arguments Arguments => _words.Arguments;

    /// <summary>The reason for <see cref="ParseResult.Malformed"/>.</summary>
    public string? Problem { get; private set; }

    public bool HoldsMemory => _words.Reserved > 0;

    public bool IsInsideCommand => _wordsLeft > 0;

    /// <summary>Consumes input up to the end of the next command.</summary>
    /// <param name="input">What has arrived. On return, what is not consumed.</param>
    /// <param name="commandBytesMax">A larger command is skipped.</param>
    public ParseResult Read(ref ReadOnlySequence<byte> input, int commandBytesMax)
    {
        var reader = new SequenceReader<byte>(input);
        var result = ReadCommand(ref reader, commandBytesMax);
        input = input.Slice(reader.Position);
        return Problem is null ? result : ParseResult.Malformed;
    }

    /// <summary>Discards the current command, up to its end.</summary>
    public void Skip()
    {
        _isSkipping = true;
        _words.Clear();
    }

    public void Dispose() => _words.Dispose();

    private ParseResult ReadCommand(ref SequenceReader<byte> reader, int commandBytesMax)
    {
        while (_wordsLeft <= 0)
        {
            _words.Clear();
            _isSkipping = false;
            if (reader.IsNext((byte)'*'))
            {
                if (!TryReadHeader(ref reader, WordCounts, "invalid multibulk length", out _wordsLeft))
                {
                    return ParseResult.NeedsInput;
                }
            }
            else if (!TryReadInline(ref reader))
            {
                return ParseResult.NeedsInput;
            }
            else if (Arguments.Count > 0)
            {
                return ParseResult.Command;
            }
        }

        for (; _wordsLeft > 0; _wordsLeft--)
        {
            if (_bytesLeft == 0 && StartWord(ref reader, commandBytesMax) is { } pause)
            {
                return pause;
            }

            if (!TryFinishWord(ref reader))
            {
                return ParseResult.NeedsInput;
            }
        }

        return _isSkipping ? ParseResult.Skipped : ParseResult.Command;
    }

    private ParseResult? StartWord(ref SequenceReader<byte> reader, int commandBytesMax)
    {
        if (reader.TryPeek(out var type) && type != '$')
        {
            Problem = $"expected '$', got '{(char)type}'";
            return ParseResult.Malformed;
        }

        var start = reader.Consumed;
        if (!TryReadHeader(ref reader, (0, WordBytesMax), "invalid bulk length", out var length))
        {
            return ParseResult.NeedsInput;
        }

        if (_isSkipping || _words.SizeWith(length) > commandBytesMax)
        {
            Skip();
        }
        else if (!_words.TryReserve((int)length))
        {
            reader.Rewind(reader.Consumed - start);
            return ParseResult.NeedsMemory;
        }

        _bytesLeft = (int)length + 2;
        return null;
    }

    private bool TryFinishWord(ref SequenceReader<byte> reader)
    {
        while (_bytesLeft > 2 && !reader.End)
        {
            var part = reader.UnreadSpan[..Math.Min(reader.UnreadSpan.Length, _bytesLeft - 2)];
            _words.Append(_isSkipping ? default : part);
            _bytesLeft -= part.Length;
            reader.Advance(part.Length);
        }

        if (reader.Remaining < _bytesLeft)
        {
            return false;
        }

        if (!reader.IsNext("\r\n"u8, advancePast: true))
        {
            return Fail("a bulk string is longer than its length");
        }

        if (!_isSkipping)
        {
            _words.EndWord();
        }

        _bytesLeft = 0;
        return true;
    }

    /// <summary>Reads a type byte, a number and the line end.</summary>
    private bool TryReadHeader(
        ref SequenceReader<byte> reader, (long Min, long Max) range, string problem, out long number)
    {
        Span<byte> copy = stackalloc byte[(int)Math.Min(HeaderBytesMax, reader.Remaining)];
        reader.TryCopyTo(copy);
        var end = copy.IndexOf("\r\n"u8);
        number = 0;
        if (end < 0 && copy.Length < HeaderBytesMax)
        {
            return false;
        }

        if (end < 0 || !Arguments.TryParse(copy[1..end], out number) || number < range.Min || number > range.Max)
        {
            return Fail(problem);
        }

        reader.Advance(end + 2);
        return true;
    }

    private bool TryReadInline(ref SequenceReader<byte> reader)
    {
        var isComplete = reader.TryReadTo(out ReadOnlySequence<byte> line, (byte)'\n');
        if ((isComplete ? line.Length : reader.Remaining) > LineBytesMax)
        {
            return Fail("too big inline request");
        }

        return isComplete
            && (InlineCommand.TrySplit(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), _words)
                || Fail("unbalanced quotes in request"));
    }

    private bool Fail(string problem)
    {
        Problem = problem;
        return false;
    }
}
