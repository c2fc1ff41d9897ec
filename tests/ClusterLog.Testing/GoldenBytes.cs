namespace ClusterLog.Testing;

/// <summary>
/// A file of recorded encodings. Each line has a name, the bytes in hex, and the <see cref="WireDump"/> of their value.
/// Lines are only ever added, and stay valid when a record gains an optional field.
/// </summary>
/// <param name="path">Relative to the repository's root.</param>
/// <param name="encode">Encodes a value.</param>
/// <param name="decode">Decodes bytes as the given type; null if they are rejected.</param>
public sealed class GoldenBytes(string path, Func<object, byte[]> encode, Func<Type, byte[], object?> decode)
{
    private const string Accept = "CLUSTERLOG_ACCEPT_GOLDEN";

    /// <summary>See <see cref="WireDump.Of"/>.</summary>
    public Func<object, object?>? Substitute { get; init; }

    /// <summary>
    /// Throws unless every line decodes to its value and encodes to its bytes, and every type has a line with and one
    /// without its optional fields. If CLUSTERLOG_ACCEPT_GOLDEN is 1, missing lines are recorded from the samples.
    /// </summary>
    /// <param name="types">Lines are named <c>Type.Required</c>, <c>Type.All</c>, or with any other suffix.</param>
    /// <param name="samples">Creates the values of missing lines.</param>
    public void AssertCurrent(IEnumerable<Type> types, WireSamples samples)
    {
        var file = Path.Combine(RepositoryRoot.Path, path);
        var byName = types.ToDictionary(static type => type.Name, StringComparer.Ordinal);
        var lines = File.Exists(file) ? File.ReadAllLines(file).ToList() : [];
        var recorded = lines.Select(static line => line.Split(' ')[0]).ToHashSet(StringComparer.Ordinal);
        var missing = byName.Values
            .SelectMany(static type => new[] { (type, fill: SampleFill.Required), (type, fill: SampleFill.All) })
            .Where(sample => !recorded.Contains($"{sample.type.Name}.{sample.fill}"))
            .ToList();
        var problems = new List<string>();
        if (missing.Count > 0 && Environment.GetEnvironmentVariable(Accept) == "1")
        {
            lines.AddRange(missing.Select(sample => Record(sample.type, sample.fill, samples)));
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllLines(file, lines);
        }
        else
        {
            problems.AddRange(missing.Select(static sample =>
                $"{sample.type.Name}.{sample.fill} is missing. Run this test with {Accept}=1 to record it."));
        }

        problems.AddRange(lines.Select(line => Check(line, byName)).OfType<string>());
        if (problems.Count > 0)
        {
            throw new InvalidDataException($"{path}:\n{string.Join('\n', problems)}");
        }
    }

    private string Record(Type type, SampleFill fill, WireSamples samples)
    {
        samples.Fill = fill;
        var bytes = encode(samples.Next(type));
        var value = decode(type, bytes) ?? throw new InvalidDataException(
            $"The sample {type.Name}.{fill} is rejected. Register a factory for it: {Convert.ToHexString(bytes)}");
        return $"{type.Name}.{fill} {Convert.ToHexString(bytes)} {WireDump.Of(value, Substitute)}";
    }

    private string? Check(string line, Dictionary<string, Type> types)
    {
        var parts = line.Split(' ', 3);
        var (name, hex, expected) = (parts[0], parts[1], parts[2]);
        if (!types.TryGetValue(name.Split('.')[0], out var type))
        {
            return $"{name} names no current type.";
        }

        var value = decode(type, Convert.FromHexString(hex));
        var actual = WireDump.Of(value, Substitute);
        if (value is null || value.GetType() != type || !WireDump.Includes(actual, expected))
        {
            return $"{name} decodes to {value?.GetType().Name} {actual}; expected {expected}";
        }

        var encoded = Convert.ToHexString(encode(value));
        return encoded == hex ? null : $"{name} encodes to {encoded}; expected {hex}";
    }
}
