using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Cli.Records;

/// <summary>Reads one record per line, and warns once about each kind of likely mistake in the input.</summary>
/// <param name="lines">The input.</param>
/// <param name="format">Any format but JSON.</param>
/// <param name="template">The fields that all records share. Its key is used for lines that have none.</param>
/// <param name="keys">Splits the key off a line, or null.</param>
/// <param name="warn">Receives the warnings.</param>
internal sealed class LineRecordReader(
    LineReader lines, InputFormat format, ProducerRecord template, KeySplitter? keys, Action<string> warn) : IRecordReader
{
    private const string FormatHint = "Use --format text for a text file, or --format raw to keep the bytes without this warning.";

    private bool _warnedOfReturn;
    private bool _warnedOfSeparator;
    private bool _warnedOfKey;
    private bool _warnedOfBlank;
    private long _blankLine;

    // Whether all lines with content have looked like JSON objects; null before the first.
    private bool? _isJson;

    /// <inheritdoc/>
    public long Line => lines.Lines;

    /// <inheritdoc/>
    public bool TryRead(out ProducerRecord record, out int bytes)
    {
        if (!TryReadLine(out var line))
        {
            (record, bytes) = (default, 0);
            return false;
        }

        if (format == InputFormat.Text)
        {
            line = Utf8.IsValid(line.Span) ? WithoutMark(line) : throw new FormatException(
                "it is not valid UTF-8. Convert the input (iconv -f WINDOWS-1252 -t UTF-8), or use --format raw to keep its bytes");
        }
        else if (format == InputFormat.Lines)
        {
            // In a value the mark stays, so that `consume` reproduces the file. In a key it would make the key unfindable.
            line = keys is null ? line : WithoutMark(line);
            Inspect(line.Span);
        }

        record = keys is null ? template with { Value = line } : Split(keys, line);
        bytes = line.Length;
        return true;
    }

    /// <inheritdoc/>
    public ValueTask<bool> FillAsync(CancellationToken cancellationToken) => lines.FillAsync(cancellationToken);

    private bool TryReadLine(out ReadOnlyMemory<byte> line)
    {
        while (lines.TryReadLine(out line))
        {
            if (format == InputFormat.Raw || IsRecord(WithoutMark(line).Span.Trim(" \t\r"u8)))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsRecord(ReadOnlySpan<byte> content)
    {
        if (!content.IsEmpty)
        {
            if (_isJson is null && content is [(byte)'[' or (byte)'{'] or [(byte)'[', (byte)'{', ..])
            {
                Warn("starts a JSON document, but each line is one record. Convert it with `jq -c .` or `jq -c .[]`.");
            }

            _isJson = _isJson != false && content is [(byte)'{', .., (byte)'}'];
            if (_isJson.Value && _blankLine > 0 && !_warnedOfBlank)
            {
                WarnOfBlank();
            }

            return true;
        }

        // A blank line is no JSON, and a compacted topic would reject its whole batch for the missing key.
        if (format == InputFormat.Text && (keys is not null || _isJson == true))
        {
            return false;
        }

        _blankLine = Line;
        if (_isJson == true && !_warnedOfBlank)
        {
            WarnOfBlank();
        }

        return true;
    }

    private void WarnOfBlank()
    {
        _warnedOfBlank = true;
        warn($"Line {_blankLine} is blank, and becomes a record that consumers of JSON cannot read.");
    }

    // Concatenated files have marks at the start of later lines too.
    public static ReadOnlyMemory<byte> WithoutMark(ReadOnlyMemory<byte> line) =>
        line.Span.StartsWith(InputEncoding.Utf8Mark) ? line[InputEncoding.Utf8Mark.Length..] : line;

    // Only the first line is searched: a file with CR line endings has no second one.
    private void Inspect(ReadOnlySpan<byte> line)
    {
        if (Line == 1 && line.StartsWith(InputEncoding.Utf8Mark))
        {
            Warn("starts with a byte order mark, which stays in the record. " + FormatHint);
        }
        else if (Line == 1 && InputEncoding.IsUnmarkedUtf16(line))
        {
            Warn("looks like UTF-16, and is not converted. " + FormatHint);
        }

        if (!_warnedOfReturn && (Line == 1 ? line.Contains((byte)'\r') : line.EndsWith((byte)'\r')))
        {
            _warnedOfReturn = true;
            Warn("has a carriage return (CR), which stays in the record and does not end it. " + FormatHint);
        }
    }

    private ProducerRecord Split(KeySplitter splitter, ReadOnlyMemory<byte> line)
    {
        var (key, value) = splitter.Split(line);
        if (key is null && template.Key is null && !_warnedOfSeparator)
        {
            _warnedOfSeparator = true;
            Warn("has no key separator. Such lines are sent without a key.");
        }
        else if (format == InputFormat.Lines && !_warnedOfKey && !Utf8.IsValid(key.GetValueOrDefault().Span))
        {
            _warnedOfKey = true;
            Warn("has a key that is not UTF-8. Convert the input with iconv, or use --format raw for binary keys.");
        }

        return template with { Key = key ?? template.Key, Value = value };
    }

    private void Warn(string problem) => warn($"Line {Line} {problem}");
}
