using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Shell;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Hosting;
using Swarm.Sdk.Functions.Values;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>The failure of a function has its exception inside, whatever an agent has reported.</summary>
public sealed class ThrownExceptionTests
{
    private static readonly Dictionary<string, Func<object?>> s_throwers = new()
    {
        ["plain"] = () => throw new DivideByZeroException(),
        ["argument"] = () => throw new ArgumentOutOfRangeException("rate", 1.5, "it is: wrong"),
        ["file"] = () => throw new FileNotFoundException(null, "frame.tif"),
        ["json"] = () => JsonSerializer.Deserialize<int[]>("[1,"),
        ["own"] = () => throw new FitException(double.NaN, ["a\"b", "ü"]) { Data = { ["round"] = 3 } },
        ["nested"] = () => throw new HttpRequestException("busy", new SocketException(111), HttpStatusCode.Gone),
        ["canceled"] = () => throw new TaskCanceledException("late", new TimeoutException(), new(canceled: true)),
    };

    public ThrownExceptionTests() => TypeNames.Trust(typeof(OwnException).Assembly);

    public static TheoryData<string> Throwers => [.. s_throwers.Keys];

    [Theory]
    [MemberData(nameof(Throwers))]
    public void It_has_its_type_and_its_properties(string kind)
    {
        Exception thrown = Assert.ThrowsAny<Exception>(s_throwers[kind]);

        PluginOutcome outcome = OutcomeOf(thrown, out _);

        Assert.Equal(Describe(thrown), Describe(InnerOf(outcome.Facts)));
        Assert.DoesNotContain(FunctionCalls.ThrewWith, outcome.Message, StringComparison.Ordinal);

        static string Describe(Exception? one) => one is null ? ""
            : $"{one.GetType()} {Describe(one.InnerException)} " + string.Join(
                ' ',
                one.GetType().GetProperties()
                    .Where(property => property.Name is not
                        ("TargetSite" or "StackTrace" or "Source" or "InnerException" or "CancellationToken"))
                    .Select(property => property.GetValue(one))
                    .Select(value => value is double ? $"{value}" : JsonSerializer.Serialize(value)));
    }

    [Fact]
    public void One_whose_properties_cannot_be_sent_does_not_pose_as_its_type()
    {
        Exception[] unfit = [new HoldingException(Stream.Null), new HoldingException(new double[1_000_000])];
        foreach (Exception thrown in unfit)
        {
            PluginOutcome outcome = OutcomeOf(thrown, out _);
            Assert.Null(InnerOf(outcome.Facts));
            Assert.Contains("gets no InnerException", outcome.Message, StringComparison.Ordinal);

            Exception outer = InnerOf(OutcomeOf(new IOException("outer", thrown), out _).Facts)!;
            Assert.IsType<IOException>(outer);
            Assert.Contains(nameof(HoldingException), Assert.IsType<Exception>(outer.InnerException).Message);
        }
    }

    [Fact]
    public void Masked_properties_give_none()
    {
        StatusFacts facts = OutcomeOf(new FitException(12345678, []), out _).Facts;

        Assert.Null(InnerOf(facts.WithTexts(text => text.Replace("12345678", "***", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("xx")]
    [InlineData("x\n")]
    public void A_huge_message_is_printed_in_part(string piece)
    {
        ArgumentException thrown = new(string.Concat(Enumerable.Repeat(piece, 10_000_000)), nameof(piece));

        PluginOutcome outcome = OutcomeOf(thrown, out string printed);

        Assert.InRange(printed.Length, 1000, 20_000);
        Assert.Equal(nameof(piece), Assert.IsType<ArgumentException>(InnerOf(outcome.Facts)).ParamName);
    }

    [Theory]
    [InlineData(typeof(DivideByZeroException), "")]
    [InlineData(typeof(OwnException), "c.cs:3")]
    public void A_type_without_fields_needs_no_properties_and_no_constructor_runs(Type type, string place)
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
    [InlineData("System.IO.FileNotFoundException")]
    [InlineData("Swarm.Sdk.FunctionException")]
    [InlineData("Swarm.UnitTests.Sdk.Functions.ThrownExceptionTests+FitException")]
    public void Any_other_name_without_properties_gives_none(string name) => Assert.Null(InnerOf(name, ""));

    // An agent keeps only the end of standard error.
    private static PluginOutcome OutcomeOf(Exception thrown, out string printed)
    {
        using StringWriter error = new();
        ExceptionReport.Write(thrown, null, error);
        printed = error.ToString();
        string tail = printed[Math.Max(0, printed.Length - 4096)..];
        return ProcessOutcome.Describe(new ProcessResult(ProcessEnd.Exited, 1, "", "") { ErrorTail = tail }, null);
    }

    private static Exception? InnerOf(string name, string place) => InnerOf(new StatusFacts
    {
        Exception = name,
        Location = place,
        Output = $"{name}{(place is "" ? "" : " in ")}{place}: it is: wrong\n   at Fit()",
    });

    private static Exception? InnerOf(StatusFacts facts) =>
        new FunctionException(ErrorCode.ExitCode, "failed", "a", facts).InnerException;

    public sealed class OwnException : Exception
    {
        public OwnException(string message)
            : base(message) => throw new InvalidOperationException("A constructor has run.");
    }

    public sealed class FitException(double residual, string[] parts) : Exception
    {
        public double Residual { get; } = residual;

        public override string Message => string.Join(' ', parts);
    }

    public sealed class HoldingException(object held) : Exception
    {
        public object Held => held;
    }
}
