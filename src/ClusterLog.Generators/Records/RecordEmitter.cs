namespace ClusterLog.Generators.Records;

/// <summary>Emits the code that counts, writes and reads a record's fields, without the array header.</summary>
internal static class RecordEmitter
{
    /// <summary>The expression for how many values are written: up to the last optional group that is set.</summary>
    public static string Count(RecordModel record, string value)
    {
        var count = $"{record.RequiredCount}";
        var guards = "";
        foreach (var (fields, end) in OptionalGroups(record))
        {
            guards += string.Concat(fields
                .Where(static field => field.Optional!.NullOmitsRest)
                .Select(field => $"{value}.{field.Name} is not null && "));
            var tests = fields.Select(field => field.Optional!.IsSet.Replace("{0}", $"{value}.{field.Name}"));
            var isSet = fields[0].Optional!.When is { } when ? $"{value}.{when}" : string.Join(" || ", tests);
            count = $"{guards}({isSet}) ? {end} : {count}";
        }

        return $"({count})";
    }

    /// <summary>Emits the statements that write the fields to <c>writer</c>.</summary>
    public static void Write(CodeWriter code, RecordModel record, string value)
    {
        WriteFields(record.Fields.Where(static field => field.Optional is null));
        var groups = OptionalGroups(record);
        if (groups.Count == 0)
        {
            return;
        }

        var written = code.NewVariable("written");
        code.Line($"var {written} = {Count(record, value)};");
        foreach (var (fields, end) in groups)
        {
            code.Open($"if ({written} >= {end})");
            WriteFields(fields);
            code.Close();
        }

        void WriteFields(IEnumerable<Field> fields)
        {
            foreach (var field in fields)
            {
                field.Type.Write(code, $"{value}.{field.Name}", value);
            }
        }
    }

    /// <summary>
    /// Emits the statements that read the next <c>count</c> values from <c>reader</c> and return the record. They
    /// allocate the record once, whichever fields are present.
    /// </summary>
    /// <param name="initializers">Further assignments for the object initializer.</param>
    public static void Read(CodeWriter code, RecordModel record, params string[] initializers)
    {
        code.Line($"WireArray.Require(ref reader, count, {record.RequiredCount});");
        foreach (var field in record.Fields.Where(static field => field.Optional is null))
        {
            Declare(field, field.Type.Read);
        }

        var known = $"{record.RequiredCount}";
        foreach (var (fields, end) in OptionalGroups(record))
        {
            known = $"count >= {end} ? {end} : {known}";
            fields.ForEach(field => Declare(field, $"count >= {end} ? {field.Type.Read} : {field.Optional!.Default}"));
        }

        code.Line($"WireArray.{(record.Exact ? "RejectFields" : "SkipFields")}(ref reader, count - ({known}));");
        code.Line($"var value = {record.Create(static field => Field.Variable(field.Name), initializers)};");
        if (record.HasValidate)
        {
            code.Open("if (reader.Ok)");
            code.Line("value.Validate(ref reader);");
            code.Close();
        }

        code.Line("return value;");

        void Declare(Field field, string read) =>
            code.Line($"{field.Property.Type.FullName()} {Field.Variable(field.Name)} = {read};");
    }

    /// <summary>The groups of optional fields, each with the array length that includes it.</summary>
    private static List<(List<Field> Fields, int End)> OptionalGroups(RecordModel record)
    {
        var groups = new List<(List<Field> Fields, int End)>();
        var end = record.RequiredCount;
        foreach (var field in record.Fields.Where(static field => field.Optional is not null))
        {
            end += field.Type.Width;
            if (field.Optional!.WithPrevious)
            {
                var last = groups.Count - 1;
                groups[last] = ([.. groups[last].Fields, field], end);
            }
            else
            {
                groups.Add(([field], end));
            }
        }

        return groups;
    }
}
