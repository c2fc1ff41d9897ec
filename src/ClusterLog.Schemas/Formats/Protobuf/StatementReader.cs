namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Reads the blocks, numbers and options that all kinds of declarations have.</summary>
internal sealed class StatementReader(string text)
{
    public TokenCursor Tokens { get; } = new(Lexer.ReadAll(text));

    /// <summary>The options as written, by the descriptor's empty options object that they belong in.</summary>
    public Dictionary<object, List<OptionText>> Options { get; } = [];

    public void ReadBlock(Action readStatement)
    {
        Tokens.Expect("{");
        while (!Tokens.TakeIf("}"))
        {
            if (!Tokens.TakeIf(";"))
            {
                readStatement();
            }
        }
    }

    /// <summary>Reads the rest of a statement that starts with <c>option</c>.</summary>
    public void ReadOption(object target)
    {
        AddOption(target);
        Tokens.Expect(";");
    }

    /// <summary>Reads options in brackets. Returns null if there are none.</summary>
    public T? ReadOptionList<T>()
        where T : class, new()
    {
        if (!Tokens.TakeIf("["))
        {
            return null;
        }

        var target = new T();
        do
        {
            AddOption(target);
        }
        while (Tokens.TakeIf(","));

        Tokens.Expect("]");
        return target;
    }

    public int ReadNumber()
    {
        var token = Tokens.Take();
        var value = Literals.ParseInteger(token.Text);
        if (value is null || value < int.MinValue || value > int.MaxValue)
        {
            throw token.Error($"{Names.Show(token.Text)} is not a 32-bit integer");
        }

        return (int)value;
    }

    /// <param name="max">The number that the word <c>max</c> stands for.</param>
    public (int First, int Last) ReadRange(int max)
    {
        var first = ReadBound();
        return (first, Tokens.TakeIf("to") ? ReadBound() : first);

        int ReadBound() => Tokens.TakeIf("max") ? max : ReadNumber();
    }

    private void AddOption(object target)
    {
        if (!Options.TryGetValue(target, out var options))
        {
            options = new(capacity: 1);
            Options.Add(target, options);
        }

        options.Add(OptionText.Read(Tokens));
    }
}
