using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>
/// The servers of a Dask or Parsl step refuse a caller without the step's key, which no other account can read. Each
/// step calls the ports of its own processes.
/// </summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class EnginePortTests : IAsyncLifetime
{
    private const string Ports = """
        import psutil
        def ports(pids):
            own = set(pids)
            return {one.laddr.port for one in psutil.net_connections() if one.pid in own and one.status == "LISTEN"}
        """;

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task The_scheduler_the_nannies_and_the_workers_of_Dask_need_the_key_and_serve_no_HTTP()
    {
        string seen = await RunAsync("dask", """
            import os, socket, ssl, dask
            from distributed import Client
            def answer(port, key):
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
                if key:
                    context.load_cert_chain(key)
                try:
                    # A server that accepts a caller speaks first.
                    with context.wrap_socket(socket.create_connection(("127.0.0.1", port), 60)) as connection:
                        return "accepted" if connection.recv(1) else "refused"
                except (ssl.SSLError, ConnectionError):
                    return "refused"
            if __name__ == "__main__":
                with Client() as client:
                    client.wait_for_workers(2, timeout=120)
                    pids = {client.run_on_scheduler(os.getpid), *client.run(os.getpid).values(),
                            *client.run(os.getppid).values()}
                    key = dask.config.get("distributed.comm.tls.client.key")
                    print(oct(os.stat(key).st_mode & 0o777),
                          [f"{answer(port, key)} {answer(port, None)}" for port in ports(pids)])

                    # The broken connections have not disturbed the cluster's own.
                    assert sum(client.gather(client.map(abs, range(100)))) == 4950
            """, ("python", "/usr/bin/python3"));

        Assert.Equal($"0o600 [{string.Join(", ", Enumerable.Repeat("'accepted refused'", 5))}]\n", seen);
    }

    [RequiresTool("parsl-perf")]
    public async Task Every_port_of_Parsl_needs_the_key()
    {
        _net.Variables["PATH"] = $"/usr/bin:/bin:{Path.GetDirectoryName(RequiresToolAttribute.Find("parsl-perf"))}";

        string seen = await RunAsync("parsl", """
            import os, socket, parsl
            def mechanism(port):
                # The greeting of ZeroMQ's protocol names the only security mechanism that a socket accepts.
                with socket.create_connection(("127.0.0.1", port), 60) as connection:
                    connection.sendall(b"\xff" + bytes(8) + b"\x7f\x03")
                    return connection.makefile("rb").read(32)[12:].rstrip(bytes(1)).decode()
            keys = parsl.load().executors["swarm"].cert_dir
            parsl.python_app(lambda: 1)().result()
            me = psutil.Process()
            print(oct(os.stat(keys).st_mode & 0o777),
                  {mechanism(port) for port in ports(one.pid for one in [me, *me.children(True)])})
            """);

        Assert.Equal("0o700 {'CURVE'}\n", seen);
    }

    private async Task<string> RunAsync(string plugin, string script, params (string, string)[] options)
    {
        TestSite site = _net.Add("alpha");
        site.Write("ask.py", $"{Ports}\n{script}");
        RunOrder order = Orders.Single(Spec(plugin, ["alpha://ask.py"], "x", options).Reads("alpha://ask.py") with
        {
            Resources = new Resources(2000),
            StandardOutput = "x",
        });
        await site.Succeed(order);
        return site.Read($"campaigns/{order.Activity.Campaign}/make/x");
    }
}
