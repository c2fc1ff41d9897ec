using System.Text;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Builds indented .proto text, up to the size limit of a schema.</summary>
internal sealed class ProtoText
{
    private readonly StringBuilder _text = new();
    private int _depth;
    private bool _isAtBlockStart = true;
    private bool _wantsGap;

    /// <summary>Puts an empty line before the next line, unless that is the first or last of its block.</summary>
    public void Gap() => _wantsGap = true;

    public void Line(string line)
    {
        _text.Append(_wantsGap && !_isAtBlockStart ? "\n" : "").Append(' ', 2 * _depth).Append(line).Append('\n');
        _wantsGap = _isAtBlockStart = false;
        if (_text.Length > SchemaLimits.SchemaBytesMax)
        {
            throw SchemaBudget.TooLarge();
        }
    }

    public void Open(string header)
    {
        Gap();
        Line(header + " {");
        _depth++;
        _isAtBlockStart = true;
    }

    public void Close()
    {
        _depth--;
        _wantsGap = false;
        Line("}");
        Gap();
    }

    public override string ToString() => _text.ToString();
}
