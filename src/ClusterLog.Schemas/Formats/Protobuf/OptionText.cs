namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>An option as it is written. <c>(a.b).c = 1</c> has the path <c>(a.b)</c>, <c>c</c>.</summary>
internal sealed record OptionText(IReadOnlyList<OptionText.Part> Path, ArraySegment<Token> Value)
{
    public bool IsCustom => Path.Any(part => part.IsExtension);

    /// <summary>The name, if it is one identifier.</summary>
    public string? SimpleName => Path is [{ IsExtension: false } only] ? only.Name : null;

    public static OptionText Read(TokenCursor tokens)
    {
        var path = new List<Part>();
        do
        {
            if (tokens.TakeIf("("))
            {
                path.Add(new(tokens.TakeWord(), IsExtension: true));
                tokens.Expect(")");
            }
            else
            {
                var names = tokens.TakeWord().Split('.', StringSplitOptions.RemoveEmptyEntries);
                path.AddRange(names.Select(name => new Part(name, IsExtension: false)));
            }
        }
        while (tokens.Is("(") || tokens.Current.Text[0] == '.');

        if (path.Count is 0 or > ProtobufLimits.NamePartsMax)
        {
            throw tokens.Current.Error($"an option's name must have 1 to {ProtobufLimits.NamePartsMax} parts");
        }

        tokens.Expect("=");
        return new(path.ToArray(), tokens.TakeValue());
    }

    internal readonly record struct Part(string Name, bool IsExtension);
}
