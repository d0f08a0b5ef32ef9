using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>What is missing or wrong is told in one line with the next step, before anything starts, and ends with code 2.</summary>
public sealed class ContainerBadInputTests : TemporaryFolderCase
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("--engine container: neither docker nor podman is in PATH; install one of them, or use --engine embedded, which needs "
        + "neither")]
    [InlineData("--engine container: podman is not in PATH; install it, or name the other one with --container-engine",
        "--container-engine", "podman")]
    [InlineData("--heap: '-Xms2g -Xmx1g' is not allowed; allowed: options of the JVM, such as -Xms256m -Xmx512m",
        "--heap", "-Xms2g -Xmx1g")]
    public Task A_missing_engine_or_a_wrong_heap_is_refused(string line, params string[] args) => RefusedAsync(line, all: false, args);

    [Theory]
    [InlineData("Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?",
        "start it, or use --engine embedded, which needs neither")]
    [InlineData("permission denied while trying to connect to the docker API at unix:///var/run/docker.sock",
        "let this user use it (group docker), or use --engine embedded")]
    public async Task A_Docker_that_does_not_answer_is_told_with_its_reason_and_the_next_step(string reason, string step)
    {
        Docker($"echo \"{reason}\" >&2\nexit 1");
        await RefusedAsync($"--engine container: docker doesn't answer: {reason}; {step}", all: false);
    }

    [Fact]
    public async Task A_Docker_that_puts_a_container_on_one_network_only_is_refused()
    {
        Docker("case $1 in info) echo '24.0.7 Debian GNU/Linux 12 [name=seccomp]' ;; esac");
        await RefusedAsync(
            "--engine container: Docker 24.0.7 can't put a container on Aspire's network and on the cluster's; update it to 25 or later, "
                + "or use --network shared, Podman or --engine embedded",
            all: false,
            "--network", "bridge"
        );
    }

    [Fact]
    public async Task An_image_that_is_not_here_is_told_with_its_next_step()
    {
        OurImage.Need();
        await RefusedAsync(
            "--image: there is no image localhost/no-such-image:latest on this machine; build it (docker/build.sh for our own), or name "
                + "another one",
            all: true,
            "--image",
            "localhost/no-such-image"
        );
    }

    [Fact]
    public async Task An_image_that_cannot_be_pulled_is_told_with_its_next_step()
    {
        OurImage.Need();
        // No registry listens on that port, so the connection is refused.
        var (code, errors) = await RunAsync(all: true, "--image-registry", "127.0.0.1:1");
        Assert.Equal(2, code);
        Assert.Matches(
            "^--engine container: the image 127.0.0.1:1/apache/rocketmq:5[.]5[.][0-9]+ is not on this machine and can't be pulled: .+; "
                + "name one that is here, or a registry that has it with --image-registry\n$",
            errors
        );
    }

    [Fact]
    public async Task Loopback_is_refused_on_a_bridge()
    {
        OurImage.Need();
        await RefusedAsync(
            "--host 127.0.0.1: on a bridge network each container would find itself there; name another address of this machine, leave it "
                + "out, or use --network host",
            all: true,
            "--image",
            OurImage.Name,
            "--host",
            "127.0.0.1"
        );
    }

    private async Task RefusedAsync(string line, bool all, params string[] args)
    {
        var (code, errors) = await RunAsync(all, args);
        Assert.Equal(line + "\n", errors);
        Assert.Equal(2, code);
    }

    private async Task<(int Code, string Errors)> RunAsync(bool all, params string[] args)
    {
        var start = new ProcessStartInfo(
            Checkout.Program("RocketAspire.AppHost"),
            ["--engine", "container", "--topology", "single", "--port-offset", "auto", .. args]
        );
        if (!all) start.Environment["PATH"] = Folder.Path;
        var (code, _, errors) = await RunningProgram.RunAsync(start, Limit, Ct);
        return (code, errors);
    }

    private void Docker(string script) => Folder.WriteProgram("docker", $"#!/bin/sh\n[ \"$1\" = --version ] && exit 0\n{script}\n");
}
