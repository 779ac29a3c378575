using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Values;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>The failure of a function has its exception inside, whatever name an agent has reported.</summary>
public sealed class ThrownExceptionTests
{
    public ThrownExceptionTests() => TypeNames.Trust(typeof(OwnException).Assembly);

    [Theory]
    [InlineData(typeof(DivideByZeroException), "c.cs:3")]
    [InlineData(typeof(ArgumentOutOfRangeException), "")]
    [InlineData(typeof(FileNotFoundException), "")]
    [InlineData(typeof(System.Text.Json.JsonException), "")]
    [InlineData(typeof(OwnException), "c.cs:3")]
    public void It_has_the_type_and_the_message_although_no_constructor_runs(Type type, string place)
    {
        Exception inner = InnerOf(type.FullName!, place)!;

        Assert.Equal((type, "it is: wrong"), (inner.GetType(), inner.Message));
    }

    [Theory]
    [InlineData("")]
    [InlineData("No.Such.Exception")]
    [InlineData("System.Diagnostics.Process")]
    [InlineData("System.Exception[]")]
    [InlineData("System.Exception,System.Private.CoreLib")]
    [InlineData("Swarm.Sdk.FunctionException")]
    [InlineData("Swarm.UnitTests.Sdk.Functions.ThrownExceptionTests+ComputedException")]
    public void Any_other_name_gives_none(string name) => Assert.Null(InnerOf(name, ""));

    private static Exception? InnerOf(string name, string place) => new FunctionException(
        ErrorCode.ExitCode,
        "failed",
        "a",
        new StatusFacts
        {
            Exception = name,
            Location = place,
            Output = $"{name}{(place is "" ? "" : " in ")}{place}: it is: wrong",
        }).InnerException;

    public sealed class OwnException : Exception
    {
        public OwnException(string message)
            : base(message) => throw new InvalidOperationException("A constructor has run.");
    }

    public sealed class ComputedException(string[] parts) : Exception
    {
        public override string Message => parts[0];
    }
}
