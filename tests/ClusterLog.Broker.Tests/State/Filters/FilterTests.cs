using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;

namespace ClusterLog.Broker.Tests.State.Filters;

/// <summary>Expressions over headers, held against one record.</summary>
public sealed class FilterTests
{
    // Its headers: tenant=7 amount=100.50 region=eu-west kind=a id=9007199254740993 word=über wine=50% empty= nothing (without a value)
    // and content-type=text/plain.
    private static readonly BatchRecord Record = new(5, 0, null, null,
    [
        Header("tenant", "7"), Header("amount", "100.50"), Header("region", "eu-west"), Header("kind", "a"),
        Header("id", "9007199254740993"), Header("word", "über"), Header("wine", "50%"), Header("empty", ""),
        new RecordHeader("nothing", null), Header("content-type", "text/plain"),
    ]);

    [Theory]
    [InlineData("tenant = '7'")]
    [InlineData("tenant = 7 AND tenant = 7.0 AND tenant = +7 AND tenant = 70e-1")]
    [InlineData("tenant <> '8' AND tenant <> 8")]
    [InlineData("amount >= 100 AND amount > 100.4999 AND amount <= 100.5 AND amount < 1e3 AND amount > -1 AND amount > .5")]
    [InlineData("id = 9007199254740993 AND id <> 9007199254740992")]
    [InlineData("region > 'eu-north' AND region < 'eu-x' AND region >= 'eu-west' AND region <= 'eu-west'")]
    [InlineData("kind IN ('a', 'b') AND tenant IN (6, '7') AND kind NOT IN ('b', 'c')")]
    [InlineData("amount BETWEEN 100 AND 101 AND amount BETWEEN 100.5 AND 100.5 AND amount NOT BETWEEN 1 AND 100")]
    [InlineData("region LIKE 'eu-%' AND region LIKE '%' AND region LIKE '%west' AND region LIKE '%u%e%t' AND region LIKE 'eu_west'")]
    [InlineData("region NOT LIKE 'eu' AND region NOT LIKE 'EU-%' AND region NOT LIKE '_' AND region NOT LIKE 'eu-west_'")]
    [InlineData("word LIKE '_ber' AND word LIKE '%ü%' AND word = 'über' AND word > 'z'")]
    [InlineData("wine LIKE '__!%' ESCAPE '!' AND wine NOT LIKE '5!%' ESCAPE '!' AND region NOT LIKE 'eu!_west' ESCAPE '!'")]
    [InlineData("empty = '' AND empty LIKE '' AND empty LIKE '%' AND empty IS NOT NULL")]
    [InlineData("missing IS NULL AND nothing IS NULL AND tenant IS NOT NULL")]
    [InlineData("\"content-type\" = 'text/plain' AND \"tenant\" = '7'")]
    [InlineData("tenant = '8' OR kind = 'a' AND region = 'eu-west'")]
    [InlineData("NOT tenant = '8' AND NOT (kind = 'a' AND region = 'us')")]
    [InlineData("not tenant = '8' aNd kind in ('a') or missing is null")]
    [InlineData("\n (\ttenant='7')AND(NOT(NOT(kind='a')))  ")]
    [InlineData("missing = 1 OR tenant = 7")]
    [InlineData("\u0378 IS NULL")] // No character yet.
    public void Matches_OfWhatIsTrue_IsTrue(string filter) => Assert.True(Matches(filter));

    [Theory]
    [InlineData("tenant = '7.0'")]
    [InlineData("tenant = 8")]
    [InlineData("tenant <> 7")]
    [InlineData("amount > 100.5")]
    [InlineData("amount < 100.5")]
    [InlineData("kind IN ('b', 'c')")]
    [InlineData("amount BETWEEN 101 AND 100")]
    [InlineData("(tenant = '8' OR kind = 'a') AND region = 'us'")]
    [InlineData("tenant IS NULL")]
    [InlineData("missing IS NOT NULL")]
    public void Matches_OfWhatIsFalse_IsFalse(string filter)
    {
        Assert.False(Matches(filter));
        Assert.True(Matches($"NOT ({filter})"));
    }

    [Theory]
    [InlineData("missing = 'a'")]
    [InlineData("Tenant = '7'")]
    [InlineData("missing <> 'a'")]
    [InlineData("nothing = ''")]
    [InlineData("missing LIKE '%'")]
    [InlineData("missing IN ('a')")]
    [InlineData("missing BETWEEN 1 AND 2")]
    [InlineData("kind > 0")]
    [InlineData("kind <> 0")]
    [InlineData("empty = 0")]
    [InlineData("missing = 'a' OR tenant = '8'")]
    [InlineData("missing = 'a' AND tenant = '7'")]
    [InlineData("tenant IN ('8', 'x') OR kind IN (1)")]
    public void Matches_OfWhatIsUnknown_IsFalse_AndSoIsItsOpposite(string filter)
    {
        Assert.False(Matches(filter));
        Assert.False(Matches($"NOT ({filter})"));
    }

    [Theory]
    [InlineData("7 = tenant", "a header name, NOT or '(' at character 1; found 7")]
    [InlineData("tenant", "=, <>, <, <=, >, >=, IN, BETWEEN, LIKE or IS at character 7; found the end")]
    [InlineData("tenant == 7", "a string in single quotes or a number at character 9; found =")]
    [InlineData("tenant != 7", "=, <>, <, <=, >, >=, IN, BETWEEN, LIKE or IS at character 8; found !")]
    [InlineData("tenant = seven", "a string in single quotes or a number at character 10; found seven")]
    [InlineData("tenant = \"7\"", "a string in single quotes or a number at character 10; found \"7\"")]
    [InlineData("tenant = TRUE", "a string in single quotes or a number at character 10; found TRUE")]
    [InlineData("tenant = 7up", "a string in single quotes or a number at character 10; found 7up")]
    [InlineData("tenant = 1e99", "a string in single quotes or a number at character 10; found 1e99")]
    [InlineData("tenant = 'a", "a closing ' for the one at character 10; found none")]
    [InlineData("tenant = 'a''", "a closing ' for the one at character 10; found none")]
    [InlineData(
        "content-type = 'a'",
        "double quotes around a name with characters other than letters, digits, _ and $ at character 8; found -")]
    [InlineData("(tenant = 7", "')' at character 12; found the end")]
    [InlineData("tenant = 7)", "AND, OR or the end at character 11; found )")]
    [InlineData("tenant = 7 kind = 'a'", "AND, OR or the end at character 12; found kind")]
    [InlineData("tenant = 7 AND", "a header name, NOT or '(' at character 15; found the end")]
    [InlineData("null = 7", "a header name, NOT or '(' at character 1; found null")]
    [InlineData("tenant NOT = 7", "IN, BETWEEN or LIKE at character 12; found =")]
    [InlineData("tenant IS 7", "NULL at character 11; found 7")]
    [InlineData("tenant IN 7", "'(' at character 11; found 7")]
    [InlineData("tenant IN ()", "a string in single quotes or a number at character 12; found )")]
    [InlineData("tenant IN (7 8)", "')' at character 14; found 8")]
    [InlineData("tenant BETWEEN 7, 8", "AND at character 17; found ,")]
    [InlineData("tenant LIKE 7", "a string in single quotes at character 13; found 7")]
    [InlineData("tenant LIKE '7' ESCAPE '!!'", "a single escape character at character 24; found '!!'")]
    [InlineData(
        "tenant LIKE '7!' ESCAPE '!'", "a pattern that does not end in its escape character at character 13; found '7!'")]
    public void Parse_OfWhatBreaksARule_SaysWhereAndWhat(string filter, string expected)
    {
        var error = Assert.Throws<FilterException>(() => RecordFilter.Parse("", filter));
        Assert.Equal("filter must have " + expected, error.Message);
    }

    [Theory]
    [InlineData("(", "a = 1", ")")]
    [InlineData("NOT ", "a = 1", "")]
    public void Parse_OfTooManyLevels_IsRefused(string before, string inner, string after)
    {
        Assert.NotNull(Nested(FilterParser.DepthMax));
        var error = Assert.Throws<FilterException>(() => Nested(FilterParser.DepthMax + 1));
        Assert.Contains("at most 32 levels of parentheses and NOT at character", error.Message, StringComparison.Ordinal);

        // Levels are those around each other, not those one after the other.
        var wide = string.Join(" AND ", Enumerable.Repeat($"{before}{inner}{after}", FilterParser.DepthMax + 1));
        Assert.NotNull(RecordFilter.Parse("", wide));

        RecordFilter? Nested(int levels) => RecordFilter.Parse(
            "", string.Concat(Enumerable.Repeat(before, levels)) + inner + string.Concat(Enumerable.Repeat(after, levels)));
    }

    [Fact]
    public void Parse_OfATextThatIsTooLong_IsRefused()
    {
        var longest = "a = '" + new string('x', RecordFilter.TextLengthMax - 6) + "'";
        Assert.NotNull(RecordFilter.Parse("", longest));
        var error = Assert.Throws<FilterException>(() => RecordFilter.Parse("", longest + " "));
        Assert.Equal("filter must have at most 4096 characters; found 4097", error.Message);
    }

    [Fact]
    public void Parse_OfAnything_GivesAFilterOrTheOneError()
    {
        string[] pieces =
        [
            "tenant", "kind", "\"a b\"", "'x'", "'", "\"", "7", "-1.5e3", "1e", "(", ")", ",", "=", "<>", "<", ">=", "!", ".", "%", "é", "\ud800",
            " ", "AND", "OR", "NOT", "IN", "LIKE", "BETWEEN", "ESCAPE", "IS", "NULL", "\0",
        ];
        const string Good = "tenant = 7 AND ( kind IN ( 'a' , 'b' ) OR NOT region LIKE 'eu%' ESCAPE '!' ) AND amount BETWEEN 1 AND 2 OR a IS NULL";
        var random = new Random(20);
        var read = 0;
        for (var round = 0; round < 50_000; round++)
        {
            var words = Good.Split(' ');
            for (var changes = random.Next(4); changes > 0; changes--)
            {
                words[random.Next(words.Length)] = pieces[random.Next(pieces.Length)];
            }

            var text = string.Join(random.Next(4) == 0 ? "" : " ", words);
            try
            {
                RecordFilter.Parse("", text)?.Matches(Record);
                read++;
            }
            catch (FilterException error)
            {
                Assert.StartsWith("filter must have ", error.Message, StringComparison.Ordinal);
            }
        }

        // Else the pieces have been of no use.
        Assert.InRange(read, 500, 49_500);
    }

    [Fact]
    public void Matches_OfARecord_AllocatesNothing()
    {
        var filter = RecordFilter.Parse("#.created", "tenant = 7 AND region LIKE 'eu-%' AND kind IN ('b', 'a') AND NOT missing = 1 OR amount > 5")!;
        var record = Record with { Delivery = new DeliveryAttributes(0, 0, "orders.eu.created") };
        Assert.True(filter.Matches(record));
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < 1_000; round++)
        {
            filter.Matches(record);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000);
    }

    private static bool Matches(string filter) => RecordFilter.Parse("", filter)!.Matches(Record);

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));
}
