using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>
/// Checks tests/security-rules, where PAGE.txt lists the rules of docs/security/PAGE.md. An unindented line quotes a
/// rule, and the indented lines below it name its tests: `TestClass.Method`, or the path of a scenario.
/// </summary>
public partial class SecurityRuleTests
{
    private const string Pages = "docs/security/";

    // The checklist only links to rules on the other pages.
    private const string Checklist = Pages + "going-live.md";

    public static TheoryData<string> PagesWithRules => new(Checkout.Files
        .Where(path => path.StartsWith(Pages, StringComparison.Ordinal) && path != Checklist)
        .Select(path => Path.GetFileNameWithoutExtension(path)));

    [Theory]
    [MemberData(nameof(PagesWithRules))]
    public void Rules_OfAPage_AreQuotedFromIt(string page)
    {
        var text = Normalize(Checkout.Read($"{Pages}{page}.md"));
        Report.None(
            $"{ListOf(page)} quotes rules that the page no longer has:",
            RulesOf(page).Select(rule => rule.Quote).Where(quote => !text.Contains(quote, StringComparison.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(PagesWithRules))]
    public void Rules_OfAPage_NameTestsThatExist(string page) => Report.None(
        $"{ListOf(page)} names tests that do not exist:",
        from rule in RulesOf(page)
        from test in rule.Tests.DefaultIfEmpty("(no test)")
        where !Exists(test)
        select $"{rule.Quote}: {test}");

    [Theory]
    [MemberData(nameof(PagesWithRules))]
    public void Sections_OfAPage_EachHaveARule(string page)
    {
        var rules = RulesOf(page);
        Report.None(
            $"{ListOf(page)} has no rule for these sections:",
            from section in SectionStart().Split(Checkout.Read($"{Pages}{page}.md")).Skip(1)
            let text = Normalize(section)
            where !rules.Any(rule => text.Contains(rule.Quote, StringComparison.Ordinal))
            select section.Split('\n')[0]);
    }

    [Theory]
    [InlineData("SecurityRuleTests.Sections_OfAPage_EachHaveARule", true)]
    [InlineData("SecurityRuleTests.ListOf", false)]
    [InlineData("SecurityRuleTests.NoSuchTest", false)]
    [InlineData("NoSuchTests.Sections_OfAPage_EachHaveARule", false)]
    [InlineData("chaos-tests/security/no_plaintext.py", true)]
    [InlineData("chaos-tests/no_such_scenario.py", false)]
    public void Exists_OfAName_IsTrueOnlyForATest(string test, bool exists) => Assert.Equal(exists, Exists(test));

    private static string ListOf(string page) => $"tests/security-rules/{page}.txt";

    private static List<(string Quote, List<string> Tests)> RulesOf(string page)
    {
        var rules = new List<(string Quote, List<string> Tests)>();
        foreach (var line in Checkout.Read(ListOf(page)).Split('\n').Where(line => line.Trim().Length > 0))
        {
            if (char.IsWhiteSpace(line[0]))
            {
                rules[^1].Tests.Add(line.Trim());
            }
            else
            {
                rules.Add((Normalize(line), []));
            }
        }

        return rules;
    }

    private static bool Exists(string test) => test.Contains('/')
        ? Checkout.Files.Contains(test)
        : test.Split('.') is [var type, var method] && TestsOf(type).Contains(method);

    /// <summary>The test methods of a class, whose files are named Class.cs or Class.Part.cs.</summary>
    private static IEnumerable<string> TestsOf(string type) =>
        from path in Checkout.Files
        where path.StartsWith("tests/", StringComparison.Ordinal) && path.EndsWith(".cs", StringComparison.Ordinal)
        where path.Contains($"/{type}.", StringComparison.Ordinal)
        from method in SourceFile.FromText(path, Checkout.Read(path)).Nodes<MethodDeclarationSyntax>()
        where method.AttributeLists.SelectMany(list => list.Attributes).Any(IsTestAttribute)
        select method.Identifier.Text;

    private static bool IsTestAttribute(AttributeSyntax attribute) => attribute.Name.ToString() is "Fact" or "Theory";

    private static string Normalize(string text) => WhiteSpace().Replace(text, " ").Trim();

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhiteSpace();

    [GeneratedRegex("^#{2,} ", RegexOptions.Multiline)]
    private static partial Regex SectionStart();
}
