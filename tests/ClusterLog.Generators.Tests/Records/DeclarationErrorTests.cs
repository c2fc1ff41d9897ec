namespace ClusterLog.Generators.Tests.Records;

public class DeclarationErrorTests
{
    [Theory]
    [InlineData("record A(int X);", "CLG001 at A: 'A' must be partial")]
    [InlineData("partial record A<T>(int X);", "CLG001 at A:")]
    [InlineData("partial class A { A(int other) { } }", "CLG002 at A:")]
    [InlineData("partial record A(DateTime When);", "CLG003 at When: Field 'When' uses 'System.DateTime'")]
    [InlineData("partial record A(IReadOnlyList<B> X); record B(int Y);", "CLG003 at X: Field 'X' uses 'Example.B'")]
    [InlineData("partial record A { public int X { get; init; } }", "CLG004 at X: Mark property 'X' [WireOptional]")]
    [InlineData("partial record A([WireOptional] int X, int Y);", "CLG005 at Y:")]
    [InlineData("partial record A { [WireOptional] public long X { get; init; } = Math.Abs(1); }", "CLG006 at X:")]
    [InlineData("partial record A([WireOptional] string X);", "CLG006 at X:")]
    [InlineData("partial record A([WireOptional] int? X, [WireOptional] int Y);", "CLG007 at X:")]
    [InlineData("partial record A([WireField(Min = 0)] string X);", "CLG008 at X: Field 'X' cannot use Min")]
    [InlineData("partial record A([WireField(Inline = true)] int X);", "CLG008 at X: Field 'X' cannot use Inline")]
    [InlineData("partial record A([WireOptional(WithPrevious = true)] int X);", "cannot use WithPrevious")]
    [InlineData("partial record A([WireOptional(IfNull = NullField.WriteNil)] int X);", "cannot use IfNull")]
    [InlineData("partial record A([WireOptional] int? X = 5);", "cannot use a default value")]
    [InlineData(
        "partial record A([WireCodec(typeof(A))] int X, int Y) { static int Read(ref WireReader r, int y) => y; }",
        "its parameter 'y' is not an earlier field")]
    public void InvalidRecord_IsACompileError(string declaration, string expected)
    {
        var error = Assert.Single(GeneratorRun.Errors($"[WireRecord] {declaration}"));

        Assert.Contains(expected, error, StringComparison.Ordinal);
    }
}
