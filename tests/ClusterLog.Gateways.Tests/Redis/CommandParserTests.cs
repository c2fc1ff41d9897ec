using System.Buffers;
using System.Text;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class CommandParserTests
{
    private const int CommandBytesMax = 200_000;

    private static readonly string[] Hostile =
    [
        "*", "$", "\r\n", "\n", "-1", "0", "\"", "'", "\\x", "\\", "2147483647", "536870912", "99999999999999999999",
    ];

    [Fact]
    public void Read_CommandsCutAnywhere_ReturnsTheirWords()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var commands = Enumerable.Range(0, random.Next(1, 6)).Select(_ => RandomWords(random)).ToList();
            var parsed = Parse(string.Concat(commands.Select(RespClient.Encode)), random, new(1 << 20));
            Assert.True(commands.Select(static words => string.Join('|', words)).SequenceEqual(parsed), $"Seed {seed}");
        }
    }

    [Theory]
    [InlineData("PING\r\n\r\n*0\r\n*-1\r\n  ECHO  a\n", "PING,ECHO|a")]
    [InlineData("ECHO \"a b\\x41\\n\\\"\" 'c\\'\\n' \"\"\r\n", "ECHO|a bA\n\"|c'\\n|")]
    [InlineData("ECHO \"a\r\n", "ERR Protocol error: unbalanced quotes in request")]
    [InlineData("ECHO \"a\"b\r\n", "ERR Protocol error: unbalanced quotes in request")]
    [InlineData("*x\r\n", "ERR Protocol error: invalid multibulk length")]
    [InlineData("*1\r\n*1\r\n", "ERR Protocol error: expected '$', got '*'")]
    [InlineData("*1\r\n$-1\r\n", "ERR Protocol error: invalid bulk length")]
    [InlineData("*1\r\n$536870913\r\n", "ERR Protocol error: invalid bulk length")]
    [InlineData("*1\r\n$1\r\nab\r\n", "ERR Protocol error: a bulk string is longer than its length")]
    public void Read_InlineAndMalformedInput_BehavesAsRedis(string input, string expected) =>
        Assert.Equal(expected, string.Join(',', Parse(input, new(1), new(1 << 20))));

    [Fact]
    public void Read_OversizedCommand_SkipsOnlyIt()
    {
        var input = RespClient.Encode("XADD", new('a', CommandBytesMax), "b") + "PING\n" + new string('a', 70_000);

        Assert.Equal(["Skipped", "PING", "ERR Protocol error: too big inline request"], Parse(input, new(1), new(1)));
    }

    [Fact]
    public void Read_WhileTheBudgetIsUsedUp_WaitsWithLargeCommandsOnly()
    {
        var budget = new MemoryBudget(10);
        using var parser = new CommandParser(new(budget, "caller"));
        var input = new ReadOnlySequence<byte>(
            Encoding.Latin1.GetBytes(RespClient.Encode("PING") + RespClient.Encode("ECHO", new('a', 100_000))));
        budget.Add(10);

        Assert.Equal(ParseResult.Command, parser.Read(ref input, CommandBytesMax));
        Assert.Equal(ParseResult.NeedsMemory, parser.Read(ref input, CommandBytesMax));
        budget.Add(-10);
        Assert.Equal(ParseResult.Command, parser.Read(ref input, CommandBytesMax));
        Assert.Equal(100_000, parser.Arguments[1].Length);
    }

    [Fact]
    public void Read_MutatedFrames_CauseErrorsOnly() => Fuzz(5_000);

    [Fact]
    [Trait("Category", "Sweep")]
    public void Read_AMillionMutatedFrames_CauseErrorsOnly() => Fuzz(1_000_000);

    /// <summary>Changes, inserts and removes bytes, with a preference for those that the protocol interprets.</summary>
    internal static string Mutate(string frame, Random random)
    {
        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            var at = random.Next(frame.Length + 1);
            var added = random.Next(3) == 0 ? $"{(char)random.Next(256)}" : Hostile[random.Next(Hostile.Length)];
            var rest = frame[Math.Min(frame.Length, at + random.Next(3))..];
            frame = frame[..at] + (random.Next(4) == 0 ? "" : added) + rest;
        }

        return frame;
    }

    private static void Fuzz(int frames)
    {
        string[] samples =
        [
            RespClient.Encode("XADD", "orders", "*", "a", "1"), RespClient.Encode("PING") + RespClient.Encode("A", ""),
            "XLEN \"a\\x41\" 'b'\r\n",
        ];
        var (random, budget, errors) = (new Random(56), new MemoryBudget(1 << 20), 0);
        for (var frame = 0; frame < frames; frame++)
        {
            var input = Mutate(samples[frame % samples.Length], random);
            var before = GC.GetAllocatedBytesForCurrentThread();
            errors += Parse(input, random, budget) is [.., ['E', 'R', 'R', ..]] ? 1 : 0;
            if (GC.GetAllocatedBytesForCurrentThread() - before > 1 << 20 || budget.Used != 0)
            {
                Assert.Fail($"Frame {frame} of seed 56 took or kept memory: {input}");
            }
        }

        Assert.InRange(errors, frames / 10, frames);
    }

    private static string[] RandomWords(Random random) =>
    [
        .. from _ in Enumerable.Range(0, random.Next(1, 40))
           let length = random.Next(400) == 0 ? 70_000 : random.Next(20)
           select new string(random.GetItems("\r\n*$ a\0\u00ff".AsSpan(), length)),
    ];

    /// <summary>Feeds the input in random pieces. Returns the commands, and then the error if there is one.</summary>
    private static List<string> Parse(string text, Random random, MemoryBudget budget)
    {
        using var parser = new CommandParser(new(budget, "caller"));
        var (bytes, results) = (Encoding.Latin1.GetBytes(text), new List<string>());
        for (var (start, end) = (0, 0); end < bytes.Length;)
        {
            end = Math.Min(bytes.Length, end + random.Next(1, 8 + (bytes.Length / 4)));
            var input = new ReadOnlySequence<byte>(bytes, start, end - start);
            for (ParseResult result; (result = parser.Read(ref input, CommandBytesMax)) != ParseResult.NeedsInput;)
            {
                if (result == ParseResult.Malformed)
                {
                    return [.. results, $"ERR Protocol error: {parser.Problem}"];
                }

                results.Add(result == ParseResult.Command ? Show(parser.Arguments) : $"{result}");
            }

            start = end - (int)input.Length;
        }

        return results;
    }

    private static string Show(Arguments arguments) =>
        string.Join('|', Enumerable.Range(0, arguments.Count).Select(at => Encoding.Latin1.GetString(arguments[at])));
}
