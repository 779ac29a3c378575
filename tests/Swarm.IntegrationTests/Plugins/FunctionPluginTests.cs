using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Plugins;

public sealed class FunctionPluginTests : IAsyncLifetime
{
    private const string Scale = "Swarm.IntegrationTests.Plugins.FunctionTarget.Scale";

    // The runtime of this machine with the libraries that it loads.
    private const string MakeImage = """
        set -e; home=$(dirname "$(readlink -f "$(command -v dotnet)")"); mkdir -p r/bin r/tmp r/usr/dotnet/shared
        cp -r "$home/dotnet" "$home/host" r/usr/dotnet; cp -r "$home/shared/Microsoft.NETCore.App" r/usr/dotnet/shared
        ln -s ../usr/dotnet/dotnet r/bin/dotnet
        for f in $(find r -name 'lib*.so' -o -name dotnet -type f | xargs ldd | awk '/\(0x/ {print $(NF - 1)}' |
          grep ^/ | sort -u); do mkdir -p "r$(dirname "$f")"; cp -L "$f" "r$f"; done
        tar -C r -cf image.tar .
        """;

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("dotnet")]
    public async Task A_function_is_called_by_name_with_its_arguments()
    {
        TestSite site = _net.Add("alpha");
        Assert.Equal("10\n", await CallAsync(site, Call(site)));

        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(Call(site) with
        {
            Arguments = [Call(site).Arguments[0], "No.Such", "1"],
        }));
        Assert.Contains(
            "there are 0 static methods 'No.Such' with 1 parameters", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("dotnet")]
    public async Task A_function_may_return_several_values()
    {
        TestSite site = _net.Add("alpha");
        ActivitySpec call = Call(site);
        string sum = call.Arguments[1].Replace("Scale", "Sum", StringComparison.Ordinal);

        Assert.Equal(
            "{\"Item1\":2.5,\"Item2\":4}\n",
            await CallAsync(site, call with { Arguments = [call.Arguments[0], sum, "10", "4"] }));
    }

    [RequiresTool("dotnet")]
    public async Task A_function_that_returns_a_value_task_is_waited_for()
    {
        TestSite site = _net.Add("alpha");
        ActivitySpec call = Call(site);
        string later = call.Arguments[1].Replace("Scale", "ScaleLater", StringComparison.Ordinal);
        string write = call.Arguments[1].Replace("Scale", "Write", StringComparison.Ordinal);

        Assert.Equal("10\n", await CallAsync(site, call with { Arguments = [call.Arguments[0], later, "2.5", "4"] }));
        RunOrder order = Orders.Single(call with
        {
            Arguments = [call.Arguments[0], write, "x"],
            Outputs = [DataRef.Parse("written")],
        });
        await site.Succeed(order);
        Assert.Equal("x", site.Read($"campaigns/{order.Activity.Campaign}/call/written"));
    }

    [RequiresTool("dotnet")]
    public async Task A_function_takes_arrays_and_optional_parameters_and_returns_NaN()
    {
        TestSite site = _net.Add("alpha");

        Assert.Equal("[\"NaN\",\"Infinity\"]\n", await CallAsync(site, Named(site, "Divide", "[0,1]")));
    }

    [RequiresTool("dotnet")]
    public async Task A_function_reads_the_result_of_another_and_leaves_it_unchanged()
    {
        TestSite site = _net.Add("alpha");
        File.WriteAllText(Path.Combine(site.Root, "result.json"), "123");

        Assert.Equal("6\n", await CallAsync(site, Named(site, "Twice", "result.json").Reads("alpha://result.json")));
        Assert.Equal("123", site.Read("result.json"));
    }

    [RequiresTool("dotnet")]
    public async Task An_exception_is_the_message_of_the_failure()
    {
        TestSite site = _net.Add("alpha");

        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(Named(site, "Check")));

        Assert.Equal(ErrorCode.ExitCode, failed.Code);
        Assert.Matches(@"\ASystem\.InvalidOperationException.*: the frame is dark", failed.Message);
    }

    [RequiresTool("dotnet")]
    public async Task A_canceled_function_reports_what_it_used()
    {
        TestSite site = _net.Add("alpha");
        string mark = Path.Combine(site.Root, "began");
        RunOrder order = Orders.Single(Named(site, "Hang", mark));
        _ = site.Start(order);
        await Testbed.Until.HoldsAsync(() => File.Exists(mark), TimeSpan.FromMinutes(1), "it has begun");

        RunFigures used = await site.CancelAsync(order);

        Assert.True(used is { RunMicros: > 0, Usage.CpuMicros: > 0 }, $"{used}");
    }

    [RequiresTool("dotnet", "bwrap")]
    public async Task A_function_runs_in_a_sandbox_that_does_not_show_the_agent_s_own_folder()
    {
        _net.HiddenPaths.Add(AppContext.BaseDirectory);
        TestSite site = _net.Add("alpha");

        Assert.Equal("10\n", await CallAsync(site, Call(site, (CommonOptions.Sandbox, "yes"))));
    }

    [RequiresTool("dotnet", "podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task A_function_runs_in_a_container_that_has_nothing_but_dotnet()
    {
        using TempFolder folder = new();
        TestSite site = _net.Add("alpha", PrivatePodman.OptionsIn(folder));
        await PrivatePodman.MakeAsync(folder, MakeImage, Path.Combine(site.Root, "image.tar"));
        const string Image = "alpha://image.tar";

        Assert.Equal("10\n", await CallAsync(site, Call(site, (CommonOptions.Container, Image)).Reads(Image)));
    }

    private static async Task<string> CallAsync(TestSite site, ActivitySpec call)
    {
        RunOrder order = Orders.Single(call);
        await site.Succeed(order);
        return site.Read($"campaigns/{order.Activity.Campaign}/call/result.json");
    }

    private static ActivitySpec Named(TestSite site, string method, params string[] arguments)
    {
        ActivitySpec call = Call(site);
        return call with { Arguments = [call.Arguments[0], $"{typeof(FunctionTarget)}.{method}", .. arguments] };
    }

    private static ActivitySpec Call(TestSite site, params (string Key, string Value)[] options) =>
        CallAt("alpha", site.Root, options);

    // The program is this test assembly, published like a user's for the .NET of Swarm 0.4.0.
    internal static ActivitySpec CallAt(string agent, string root, params (string Key, string Value)[] options)
    {
        string tests = typeof(FunctionTarget).Assembly.Location;
        string name = Path.GetFileNameWithoutExtension(tests);
        Directory.CreateDirectory($"{root}/tool");
        File.WriteAllText($"{root}/tool/{name}.runtimeconfig.json", """
            {"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "10.0.0"}}}
            """);
        File.Copy(tests, Path.Combine(root, $"tool/{name}.dll"), overwrite: true);
        ActivitySpec call = new()
        {
            Name = "call",
            Plugin = "function",
            Arguments = [$"tool/{name}.dll", Scale, "2.5", "4"],
            Options = options.ToDictionary(option => option.Key, option => option.Value),
            Outputs = [DataRef.Parse("result.json")],
            Environment = new Dictionary<string, string> { ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1" },
        };
        return call.Reads($"{agent}://tool");
    }
}
