using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Graph;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>Forgotten keys and functions that add steps get one clear problem.</summary>
public sealed class StepMistakeTests
{
    private static readonly Func<double, double> s_root = Math.Sqrt;

    private readonly Campaign _campaign = new("c");

    [Fact]
    public async Task A_loop_without_keys_is_one_problem_for_each_step()
    {
        for (int i = 0; i < 157; i++)
        {
            _ = _campaign.Step("use", i).Map(_campaign.Step("fit").Map([i, 0.5], s_root), s_root);
            _campaign.Step("plot", i % 50).Bash($"touch {StepFile.Result("plot.png")}");
        }

        CampaignInvalidException refusal =
            await Assert.ThrowsAsync<CampaignInvalidException>(() => _campaign.FreezeAsync(default));

        Assert.Equal(["fit", "plot-0"], refusal.Problems.Select(problem => problem.Activity));
        Assert.All(
            ["has 2 problems", "Step(\"fit\") is added 157 times", "a key", "Step(\"plot\", \"0\", i)"],
            text => Assert.Contains(text, refusal.Message));
    }

    [Fact]
    public void A_function_that_adds_steps_or_dispatches_is_refused_before_the_dispatch()
    {
        Campaign c = _campaign;
        Activity[] nested =
        [
            c.Step("a").Call(() => { c.Step("inner").Bash($"true"); }),
            c.Step("b").Call(async () => { await c.DispatchAsync(); }),
            c.Step("c").Map([1.0], Nested).Activity,
        ];

        Assert.All(nested, one => Assert.Contains("cannot add steps", Assert.Single(one.Draft.Call!.Problems).What));

        static async Task<double> Nested(double x)
        {
            Campaign inner = new("inner");
            Future<double>[] roots = [.. new[] { x }.Select(one => inner.Step("root").Call(Math.Sqrt, one))];
            await inner.DispatchAsync();
            return await roots[0];
        }
    }

    [Fact]
    public void A_function_may_describe_a_sub_campaign()
    {
        CallDraft call = _campaign.Step("a").Call(() =>
        {
            Campaign sub = new("sub");
            sub.Step("inner").Bash($"true");
            return sub.ToSubCampaign();
        }).Call;

        Assert.Empty(call.Problems);
    }
}
