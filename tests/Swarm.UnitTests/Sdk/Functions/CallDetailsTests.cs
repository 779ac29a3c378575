using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>What <c>activity show</c> and the dashboard get to say of a call.</summary>
public sealed class CallDetailsTests
{
    private readonly Campaign _campaign = new("c") { Arguments = [] };

    [Fact]
    public async Task Arguments_have_their_names_and_futures_their_activities()
    {
        Future<double> root = _campaign.Step("root").Call<double, double>(Math.Sqrt, 4.0);
        _ = _campaign.Step("round").Call<double, int, double>(Math.Round, root, 2);
        Future<double[]> each = _campaign.Step("each").Map<double, double>([9.0], Math.Sqrt);
        _ = _campaign.Step("next").Map<double, double>(each, Math.Sqrt);

        Assert.Equal(["Math.Sqrt", "d = 4"], await DescribeAsync("root"));
        Assert.Equal(["Math.Round", "value = the value of 'root'", "digits = 2"], await DescribeAsync("round"));
        Assert.Equal(["Math.Sqrt", "items = [9]"], await DescribeAsync("each-9"));
        Assert.Equal(["Math.Sqrt", "items = result 1 of 'each-9'"], await DescribeAsync("next-9"));
    }

    [Fact]
    public async Task Secrets_and_control_characters_are_not_shown()
    {
        string token = _campaign.Parameter("api-token", "for the archive", "dummy/\"abc123");
        _ = _campaign.Step("a").Call<string, string, string>(string.Concat, $"as {token}", "a/b\e[2J");

        Assert.Equal(["String.Concat", "str0 = ***", "str1 = \"a/b\\x1b[2J\""], await DescribeAsync("a"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"hidden":[],"names":["x"]}""")]
    public async Task A_call_with_a_malformed_description_has_no_details(string description)
    {
        _ = _campaign.Step("a").Call<double, double>(Math.Sqrt, 4.0);
        ActivitySpec spec = (await _campaign.FreezeAsync(default)).Graph.Activities[0];
        Dictionary<string, string> variables = new(spec.Environment) { [CallDetails.Variable] = description };

        Assert.Null(CallDetails.Of(spec with { Environment = variables }, null));
    }

    private async Task<string[]> DescribeAsync(string name)
    {
        ActivitySpec spec = (await _campaign.FreezeAsync(default)).Graph.Activities.Single(one => one.Name == name);
        CallDetails call = CallDetails.Of(spec, null)!;
        return [call.Method, .. call.Arguments];
    }
}
